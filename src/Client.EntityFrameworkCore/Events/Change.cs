using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A snapshot of an unsaved insert, update or delete of one of the application's entities.</summary>
/// <remarks>It leaves out times and opaque concurrency tokens, because each attempt may set those anew.</remarks>
internal sealed class Change
{
    private readonly EntityEntry _entry;

    // The columns to which an update gives a new value.
    private readonly List<(IProperty Column, object? Value)> _updates = [];

    public Change(EntityEntry entry)
    {
        (_entry, State) = (entry, entry.State);
        PropertyEntry[] key = [.. Type.FindPrimaryKey()!.Properties.Select(entry.Property)];
        Key = key.Any(part => part.IsTemporary) ? null : string.Join('\0', key.Select(ValueOf));
        HashCode values = default;
        bool setsOnlyTokens = true;
        foreach (PropertyEntry property in Type.GetFlattenedProperties().Select(entry.Property).Where(IsTelling))
        {
            values.Add(ValueOf(property));
            setsOnlyTokens &= !property.IsModified || property.Metadata.IsConcurrencyToken;
            if (property.IsModified && !Equals(property.CurrentValue, property.OriginalValue))
            {
                _updates.Add((property.Metadata, ValueOf(property)));
            }
        }

        // Beside other columns, a token is a version. On its own, it is an amount, such as a balance.
        _updates.RemoveAll(update => update.Column.IsConcurrencyToken && !setsOnlyTokens);
        Values = values.ToHashCode();
    }

    public object Entity => _entry.Entity;

    public IEntityType Type => _entry.Metadata;

    public EntityState State { get; }

    /// <summary>Null if the database has yet to generate the key.</summary>
    public string? Key { get; }

    /// <summary>A hash of the entity's values.</summary>
    public int Values { get; }

    /// <summary>Returns true if this change of the same row does an earlier one again. An insert can have become an
    /// update. After a reload, an update need not set a column that has the wanted value already.</summary>
    public bool Repeats(Change old) => (State == EntityState.Deleted) == (old.State == EntityState.Deleted)
        && (State != EntityState.Modified || old._updates.TrueForAll(update =>
            _entry.Property(update.Column) is var now && (now.IsModified || Equals(ValueOf(now), update.Value))));

    private static object? ValueOf(PropertyEntry property) =>
        property.CurrentValue is byte[] bytes ? Convert.ToBase64String(bytes) : property.CurrentValue;

    // The foreign keys of an insert can change when the database generates the key of its parent.
    private bool IsTelling(PropertyEntry property) => !property.Metadata.IsPrimaryKey() && !property.IsTemporary
        && !(State == EntityState.Added && property.Metadata.IsForeignKey())
        && property.CurrentValue is not (DateTime or DateTimeOffset)
        && !(property.Metadata.IsConcurrencyToken && property.CurrentValue is Guid or byte[] or string);
}
