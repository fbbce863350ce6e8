using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>One row's write by a save in a transaction of the application. After a rollback, it shows
/// whether the context still believes in that write.</summary>
internal sealed class SavedRow
{
    // Null after a delete, because EF Core no longer tracks that entry.
    private readonly IUpdateEntry? _entry;

    // The new values of an update, or the key of a delete.
    private readonly List<(IProperty Property, object? Value)>? _values;

    /// <param name="entry">An entry whose change is written, and not yet accepted.</param>
    public SavedRow(IUpdateEntry entry, AppTransaction transaction, long at)
    {
        (Type, State, Transaction, At) = (entry.EntityType, entry.EntityState, transaction, at);
        _entry = State == EntityState.Deleted ? null : entry;
        _values = State switch
        {
            EntityState.Modified => Copy(entry, Type.GetFlattenedProperties().Where(entry.IsModified).Where(IsStable)),
            EntityState.Deleted => Copy(entry, Type.FindPrimaryKey()!.Properties),
            _ => null,
        };
    }

    public IEntityType Type { get; }

    public EntityState State { get; }

    public AppTransaction Transaction { get; }

    /// <summary>The moment of the save, on the clock of <see cref="TrackedEvents"/>.</summary>
    public long At { get; }

    public bool IsDetached => _entry is { EntityState: EntityState.Detached };

    /// <summary>Returns true if the context has forgotten this write, or if the save that begins makes it again.
    /// </summary>
    public bool IsSettled(IUpdateAdapter tracker) => _entry is null
        ? tracker.TryGetEntry(Type.FindPrimaryKey()!, [.. _values!.Select(part => part.Value)]) is not null
        : _entry.EntityState is not (EntityState.Unchanged or EntityState.Modified)
            || (_values is [_, ..] && (_values.Exists(IsReloaded) || _values.TrueForAll(IsWrittenAgain)));

    /// <summary>Notes that a save begins. The values that it overwrites would afterwards look like a reload.</summary>
    public void OnSaving()
    {
        if (_entry is { EntityState: EntityState.Modified })
        {
            _values?.RemoveAll(written => _entry.IsModified(written.Property));
        }
    }

    // Each attempt of the same work may choose its concurrency token and its times anew.
    private static bool IsStable(IProperty property) => !property.IsConcurrencyToken
        && (Nullable.GetUnderlyingType(property.ClrType) ?? property.ClrType) is var type
        && type != typeof(DateTime) && type != typeof(DateTimeOffset);

    private static List<(IProperty, object?)> Copy(IUpdateEntry entry, IEnumerable<IProperty> properties) =>
        [.. properties.Select(one => (one, one.GetValueComparer().Snapshot(entry.GetCurrentValue(one))))];

    private bool IsReloaded((IProperty Property, object? Value) written) =>
        _entry!.CanHaveOriginalValue(written.Property)
        && !written.Property.GetValueComparer().Equals(written.Value, _entry.GetOriginalValue(written.Property));

    private bool IsWrittenAgain((IProperty Property, object? Value) written) => _entry!.IsModified(written.Property)
        && written.Property.GetValueComparer().Equals(written.Value, _entry.GetCurrentValue(written.Property));
}
