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
    private readonly EntityEntry _entry;
    private readonly int _values;

    // True for an insert, and for an update of any column that is no concurrency token.
    private readonly bool _setsValues;

    // The columns that an update writes, and those of them to which it gives a new value. For an insert, the second
    // list holds the concurrency tokens.
    private readonly IProperty[] _written;
    private readonly List<(IProperty Column, object? Value)> _updates = [];

    public Change(EntityEntry entry)
    {
        (_entry, State) = (entry, entry.State);
        PropertyEntry[] key = [.. Type.FindPrimaryKey()!.Properties.Select(entry.Property)];
        Key = key.Any(part => part.IsTemporary) ? null : string.Join('\0', key.Select(ValueOf));
        PropertyEntry[] all = [.. Type.GetFlattenedProperties().Select(entry.Property)];
        _written = [.. all.Where(property => property.IsModified).Select(property => property.Metadata)];
        PropertyEntry[] telling = Array.FindAll(all, IsTelling);
        _setsValues = State == EntityState.Added
            || telling.Any(property => property is { IsModified: true, Metadata.IsConcurrencyToken: false });
        bool hasOriginals = Type.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications;
        HashCode values = default;
        foreach (PropertyEntry property in telling)
        {
            if (!property.Metadata.IsConcurrencyToken)
            {
                values.Add(ValueOf(property));
            }

            bool isUpdated =
                property.IsModified && !(hasOriginals && Equals(property.CurrentValue, property.OriginalValue));
            if (isUpdated || (State == EntityState.Added && property.Metadata.IsConcurrencyToken))
            {
                _updates.Add((property.Metadata, ValueOf(property)));
            }
        }

        _values = values.ToHashCode();
    }

    public object Entity => _entry.Entity;

    public IEntityType Type => _entry.Metadata;

    public EntityState State { get; }

    /// <summary>Null if the database has yet to generate the key.</summary>
    public string? Key { get; }

    /// <summary>True if this change writes the same values as an earlier one. It compares a hash of the ordinary
    /// values, and each concurrency token that the earlier change has set.</summary>
    /// <remarks>A token can be an amount, such as a balance, or a version that each attempt raises. It counts as a
    /// version if it has grown by exactly one, and the change has other values that tell what it does.</remarks>
    public bool HasValuesOf(Change old) => _values == old._values && old._updates.TrueForAll(
        update => !update.Column.IsConcurrencyToken || HasValue(update) || (_setsValues && HasNextVersion(update)));

    /// <summary>Returns true if this change of the same row does an earlier one again. An insert can have become an
    /// update. After a reload, an update need not set a column that has the wanted value already.</summary>
    public bool Repeats(Change old) => (State == EntityState.Deleted) == (old.State == EntityState.Deleted)
        && (State != EntityState.Modified || old.State == EntityState.Added || (old._written.Intersect(_written).Any()
            && old._updates.TrueForAll(update => _written.Contains(update.Column) || HasValue(update))));

    private static object? ValueOf(PropertyEntry property) =>
        property.CurrentValue is byte[] bytes ? Convert.ToBase64String(bytes) : property.CurrentValue;

    private static long? NumberOf(object? value) =>
        value is int or long or uint or short ? Convert.ToInt64(value, CultureInfo.InvariantCulture) : null;

    private bool HasValue((IProperty Column, object? Value) update) =>
        Equals(ValueOf(_entry.Property(update.Column)), update.Value);

    private bool HasNextVersion((IProperty Column, object? Value) update) =>
        NumberOf(_entry.Property(update.Column).CurrentValue) - NumberOf(update.Value) == 1;

    // True for a property whose value stays the same when the application repeats a change. The foreign keys of an
    // insert do not, because they can change when the database generates the key of the parent.
    private bool IsTelling(PropertyEntry property) => !property.Metadata.IsPrimaryKey() && !property.IsTemporary
        && !(State == EntityState.Added && property.Metadata.IsForeignKey())
        && property.CurrentValue is not (DateTime or DateTimeOffset)
        && !(property.Metadata.IsConcurrencyToken && property.CurrentValue is Guid or byte[] or string);
}
