using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>An insert, update or delete of one of the application's entities that the next save would write.</summary>
/// <param name="Key">Identifies a stored entity, also after it was loaded again. Empty for an insert.</param>
/// <param name="Columns">The properties that an update changes.</param>
internal sealed record PendingChange(
    object Entity, IEntityType Type, EntityState State, string Key, IProperty[] Columns)
{
    public static List<PendingChange> AllOf(DbContext db) => [.. EntriesOf(db).Select(Of)];

    public static bool ExistsIn(DbContext db) => EntriesOf(db).Any();

    /// <summary>Returns the entities that were added, without the cost of looking for changed ones.</summary>
    public static object[] InsertsOf(DbContext db)
    {
        bool detects = db.ChangeTracker.AutoDetectChangesEnabled;
        db.ChangeTracker.AutoDetectChangesEnabled = false;
        object[] added = [.. from entry in EntriesOf(db) where entry.State == EntityState.Added select entry.Entity];
        db.ChangeTracker.AutoDetectChangesEnabled = detects;
        return added;
    }

    /// <summary>Counts the earlier changes that are pending again: the insert of the same object, also as an update,
    /// or the update of at least the same columns of the same row, or its delete.</summary>
    public static int CountRepeated(List<PendingChange> earlier, List<PendingChange> now)
    {
        HashSet<object> inserts = new(
            from change in now where change.State != EntityState.Deleted select change.Entity,
            ReferenceEqualityComparer.Instance);
        var others = now.ToLookup(change => (change.Type, change.State, change.Key));
        return earlier.Count(old => old.State == EntityState.Added
            ? inserts.Contains(old.Entity)
            : others[(old.Type, old.State, old.Key)].Any(change => old.Columns.All(change.Columns.Contains)));
    }

    private static IEnumerable<EntityEntry> EntriesOf(DbContext db) => db.ChangeTracker.Entries()
        .Where(entry => entry is { State: not EntityState.Unchanged, Entity: not KafkaOutboxRow });

    private static PendingChange Of(EntityEntry entry) => entry.State == EntityState.Added
        ? new(entry.Entity, entry.Metadata, entry.State, "", [])
        : new(
            entry.Entity, entry.Metadata, entry.State,
            string.Join('\0', entry.Metadata.FindPrimaryKey()!.Properties.Select(key => entry.CurrentValues[key])),
            [.. from property in entry.Properties where property.IsModified select property.Metadata]);
}
