using System.Collections;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A snapshot of an unsaved insert, update or delete of one of the application's entities. After a failure, it
/// shows whether a later save makes the same change again.</summary>
/// <remarks>It leaves out times and random concurrency tokens, because each attempt may set those anew.</remarks>
internal sealed class Change
{
    // A 64-bit concurrency token above this value is a time, in ticks or in milliseconds since 1970, and not an amount.
    private const long SmallestTime = 1_000_000_000_000;

    private readonly EntityEntry _entry;
    private readonly int _values;

    // The columns that an update writes, and those of them to which it gives a new value.
    private readonly IPropertyBase[] _written;
    private readonly List<Update> _updates = [];

    public Change(EntityEntry entry)
    {
        (_entry, State) = (entry, entry.State);
        PropertyEntry[] key = [.. Type.FindPrimaryKey()!.Properties.Select(entry.Property)];
        Key = key.Any(part => part.IsTemporary) ? null : string.Join('\0', key.Select(StoredValueOf));
        _written = [.. WrittenColumnsOf(entry)];
        HashCode values = default;
        foreach (PropertyEntry property in Type.GetFlattenedProperties().Select(entry.Property).Where(IsTelling))
        {
            if (!property.Metadata.IsConcurrencyToken)
            {
                values.Add(ValueOf(property));
            }

            if (property.IsModified && !(HasOriginals && Equals(property.CurrentValue, property.OriginalValue)))
            {
                _updates.Add(new(property.Metadata, ValueOf(property), GrowthOf(property)));
            }
        }

        foreach (ComplexCollectionEntry collection in CollectionsOf(entry))
        {
            values.Add((collection.CurrentValue as ICollection)?.Count);
        }

        _values = values.ToHashCode();
    }

    public object Entity => _entry.Entity;

    public IEntityType Type => _entry.Metadata;

    public EntityState State { get; }

    /// <summary>Null if the database has yet to generate the key.</summary>
    public string? Key { get; }

    private bool HasOriginals =>
        Type.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications;

    /// <summary>Returns true if a save writes anything for an entry.</summary>
    /// <remarks>An entry can be <c>Modified</c> without any modified column. When one part of a row changes, a save
    /// gives that state to the owner and to all its owned values, and they keep it if the save fails.</remarks>
    public static bool IsIn(EntityEntry entry) => entry.State is EntityState.Added or EntityState.Deleted
        || (entry.State == EntityState.Modified && WrittenColumnsOf(entry).Any());

    /// <summary>Returns true if this change writes the same values as an earlier one. It compares a hash of the
    /// ordinary values, and each concurrency token that the earlier change has set.</summary>
    /// <remarks>A token can be an amount, such as a balance, or a version that each attempt raises. It counts as a
    /// version if it has grown only a little further, and the change also sets other columns.</remarks>
    /// <param name="versionSteps">The most by which one attempt raises a version.</param>
    public bool HasValuesOf(Change old, int versionSteps)
    {
        bool setsOthers = _written.Any(column => column is not IProperty { IsConcurrencyToken: true });
        return _values == old._values && old._updates.TrueForAll(
            update => !update.Column.IsConcurrencyToken || HasValue(update) || (setsOthers && IsVersion(update)));

        bool IsVersion(Update update) =>
            GrowthOf(_entry.Property(update.Column)) - update.Growth is >= 0 and long further
            && further <= versionSteps;
    }

    /// <summary>Returns true if this change of the same row does an earlier one again. An insert can have become an
    /// update. After a reload, an update need not set a column that has the wanted value already.</summary>
    public bool Repeats(Change old) => (State == EntityState.Deleted) == (old.State == EntityState.Deleted)
        && (State != EntityState.Modified || old.State == EntityState.Added || (old._written.Intersect(_written).Any()
            && old._updates.TrueForAll(update => _written.Contains(update.Column) || HasValue(update))));

    private static IEnumerable<IPropertyBase> WrittenColumnsOf(EntityEntry entry) =>
        entry.Metadata.GetFlattenedProperties().Select(entry.Property).Concat<MemberEntry>(CollectionsOf(entry))
            .Where(member => member.IsModified).Select(member => member.Metadata);

    // A collection of a complex type is one JSON column, but EF Core does not list it among the properties.
    private static IEnumerable<ComplexCollectionEntry> CollectionsOf(EntityEntry entry) =>
        entry.Metadata.GetFlattenedComplexProperties().Where(property => property.IsCollection)
            .Select(entry.ComplexCollection);

    // A strongly typed id need not have a text of its own, but the value that the database stores for it has one.
    private static object? StoredValueOf(PropertyEntry property) => Comparable(
        property.Metadata.GetTypeMapping().Converter?.ConvertToProvider(property.CurrentValue)
        ?? property.CurrentValue);

    private static object? ValueOf(PropertyEntry property) => Comparable(property.CurrentValue);

    private static object? Comparable(object? value) => value switch
    {
        byte[] bytes => Convert.ToBase64String(bytes),
        IList items => string.Join('\0', items.Cast<object>()),
        _ => value,
    };

    private static long? NumberOf(object? value) =>
        value is int or long or uint or short ? Convert.ToInt64(value, CultureInfo.InvariantCulture) : null;

    private long? GrowthOf(PropertyEntry property) =>
        NumberOf(property.CurrentValue) - (HasOriginals ? NumberOf(property.OriginalValue) : 0);

    private bool HasValue(Update update) => Equals(ValueOf(_entry.Property(update.Column)), update.Value);

    // True for a property whose value stays the same when the application repeats a change. The foreign keys of an
    // insert do not, because they can change when the database generates the key of the parent.
    private bool IsTelling(PropertyEntry property) => !property.Metadata.IsPrimaryKey() && !property.IsTemporary
        && !(State == EntityState.Added && property.Metadata.IsForeignKey())
        && property.CurrentValue is not (DateTime or DateTimeOffset)
        && !(property.Metadata.IsConcurrencyToken
            && property.CurrentValue is Guid or byte[] or string or > SmallestTime);

    /// <param name="Growth">For an integer, the distance from the value that was loaded.</param>
    private sealed record Update(IProperty Column, object? Value, long? Growth);
}
