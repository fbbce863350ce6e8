using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A snapshot of the uncommitted work of a context: its unsaved changes, and its place in a transaction.
/// </summary>
/// <param name="part">Null outside of a transaction.</param>
/// <param name="statements">The number of writes that the context has run without a save.</param>
/// <param name="ignored">Returns true for an entity that is no part of the work.</param>
internal sealed class Work(DbContext db, TransactionPart? part, int statements, Func<object, bool> ignored)
{
    private readonly int _statements = statements;
    private readonly EarlierWrites _writes = part?.Writes ?? EarlierWrites.None;
    private Dictionary<object, Change>? _byEntity;
    private ILookup<(IEntityType, string?), Change>? _byKey;

    public List<Change> Changes { get; } =
        [.. EntriesOf(db).Where(entry => !ignored(entry.Entity)).Select(entry => new Change(entry))];

    public TransactionPart? Part => part;

    public ExecutionStrategy? Strategy { get; init; } = ExecutionStrategy.Current;

    /// <summary>The writes of the transaction by then, unless a rollback has undone them.</summary>
    public EarlierWrites Writes => part is { IsUndone: true } ? EarlierWrites.None : _writes;

    /// <summary>The last write of the context, even if it has committed.</summary>
    public EarlierWrites LastWrite { get; init; }

    /// <summary>The entity types of the last save that had events.</summary>
    public HashSet<IEntityType> AnnouncedTypes { get; init; } = [];

    /// <summary>True if the context has no earlier write that an event of these changes could describe. That also holds
    /// in a loop, where the last save had changes of the same types and brought its own events.</summary>
    public bool StandsAlone => Writes <= EarlierWrites.Announced && (LastWrite == EarlierWrites.None
        || (LastWrite == EarlierWrites.Announced && Changes.Exists(change => AnnouncedTypes.Contains(change.Type))));

    public static HashSet<IEntityType> ChangedTypesOf(DbContext db) => [.. EntriesOf(db).Select(it => it.Metadata)];

    public static bool HasChanges(DbContext db) => EntriesOf(db).Any();

    /// <summary>True if the change tracker already knows of unsaved changes. It does not let EF Core detect new ones,
    /// because that could delete a child that the application has just taken from one parent, and is about to give to
    /// another.</summary>
    public static bool HasDetectedChanges(DbContext db)
    {
        bool detects = db.ChangeTracker.AutoDetectChangesEnabled;
        db.ChangeTracker.AutoDetectChangesEnabled = false;
        bool hasChanges = db.ChangeTracker.HasChanges();
        db.ChangeTracker.AutoDetectChangesEnabled = detects;
        return hasChanges;
    }

    /// <summary>Returns true if the context has run a statement such as <c>ExecuteUpdate</c> in between.</summary>
    public bool HasWrittenSince(Work earlier) => _statements > earlier._statements;

    /// <param name="reloaded">The entities whose changes the application has reset since this snapshot.</param>
    /// <param name="events">The number of events of this work. An aggregate may raise its version for each.</param>
    public Difference CompareTo(Work now, HashSet<object> reloaded, int events)
    {
        (Change Old, Change Again)[] kept =
            [.. from old in Changes let again = now.Find(old) where again is not null select (old, again)];
        List<Change> givenUp = [.. Changes.Except(kept.Select(pair => pair.Old))];

        // The rows of a many-to-many join table do not count in the search for similar changes, because such a row only
        // follows the two rows that it connects.
        var types = givenUp.Select(change => change.Type).Where(type => !type.IsPropertyBag).ToHashSet();
        var counts = Changes.CountBy(change => change.Type).ToDictionary();
        bool hasOtherValues = kept.Any(pair => !pair.Again.HasValuesOf(pair.Old, Math.Max(events, 1)));
        return new(kept.Length, givenUp)
        {
            IsReloaded = kept.Any(pair => !IsSameObject(pair) || reloaded.Contains(pair.Old.Entity)),
            KeepsAnInsert = kept.Any(pair => pair.Old.State == EntityState.Added && IsSameObject(pair)),
            HasOtherValues = hasOtherValues,
            HasSimilar = now.Changes.Exists(change => types.Contains(change.Type)),

            // After a rollback, further statements only repeat those that were undone.
            HasMore = hasOtherValues || (now.HasWrittenSince(this) && part is not { IsUndone: true })
                || now.Changes.CountBy(change => change.Type).Any(it => it.Value > counts.GetValueOrDefault(it.Key)),
        };

        static bool IsSameObject((Change Old, Change Again) pair) => pair.Old.Entity == pair.Again.Entity;
    }

    public Change? ChangeOf(object? entity)
    {
        _byEntity ??= Changes.ToDictionary(change => change.Entity, ReferenceEqualityComparer.Instance);
        return entity is null ? null : _byEntity.GetValueOrDefault(entity);
    }

    /// <summary>Returns the change of the same object or the same key that does an earlier change again.</summary>
    public Change? Find(Change old)
    {
        _byKey ??= Changes.Where(change => change.Key is not null).ToLookup(change => (change.Type, change.Key));
        return _byKey[(old.Type, old.Key)].Prepend(ChangeOf(old.Entity))
            .FirstOrDefault(change => change?.Repeats(old) == true);
    }

    /// <summary>Returns true if a later save inserts all objects of this work again. For work without inserts, it
    /// returns true if that save updates the same objects to the same values.</summary>
    /// <param name="isRunAgain">True in a retry of an execution strategy, where an insert can have other
    /// values.</param>
    public bool AreObjectsIn(Work now, bool isRunAgain)
    {
        bool hasInserts = Changes.Exists(change => change.State == EntityState.Added);
        return Changes.FindAll(change => !hasInserts || change.State == EntityState.Added) is [_, ..] changes
            && changes.TrueForAll(old => now.Find(old) is { } again && again.State == old.State
                && ReferenceEquals(again.Entity, old.Entity)
                && ((hasInserts && isRunAgain) || again.HasValuesOf(old, versionSteps: 1)));
    }

    private static IEnumerable<EntityEntry> EntriesOf(DbContext db) =>
        db.ChangeTracker.Entries().Where(entry => entry.Entity is not KafkaOutboxRow && Change.IsIn(entry));

    /// <summary>The difference between the work of a failed attempt and that of a later save.</summary>
    /// <param name="Remaining">The number of earlier changes that the save writes.</param>
    /// <param name="GivenUp">The other earlier changes.</param>
    internal sealed record Difference(int Remaining, List<Change> GivenUp)
    {
        /// <summary>True if a change is repeated after a reload, or on another copy of its row.</summary>
        public bool IsReloaded { get; init; }

        public bool KeepsAnInsert { get; init; }

        /// <summary>True if a remaining change has other values now.</summary>
        public bool HasOtherValues { get; init; }

        /// <summary>True if the save has a change of the same entity type as one that was given up.</summary>
        public bool HasSimilar { get; init; }

        /// <summary>True if the application has done any further work.</summary>
        public bool HasMore { get; init; }
    }
}
