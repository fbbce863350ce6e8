using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A snapshot of the uncommitted work of a context: its unsaved changes, and its place in a transaction.
/// </summary>
/// <param name="part">Null outside of a transaction.</param>
/// <param name="statements">The number of writes that the context has run without a save.</param>
/// <param name="ignored">Entities that are no part of the work.</param>
internal sealed class Work(DbContext db, TransactionPart? part, int statements, IReadOnlySet<object>? ignored = null)
{
    private readonly int _statements = statements;
    private readonly EarlierWrites _writes = part?.Writes ?? EarlierWrites.None;
    private Dictionary<object, Change>? _byEntity;
    private ILookup<(IEntityType, string?), Change>? _byKey;

    public List<Change> Changes { get; } =
        [.. EntriesOf(db).Where(entry => ignored?.Contains(entry.Entity) != true).Select(Describe)];

    public TransactionPart? Part => part;

    public ExecutionStrategy? Strategy { get; init; } = ExecutionStrategy.Current;

    /// <summary>What the transaction had written by then, unless a rollback has undone it.</summary>
    public EarlierWrites Writes => part is { IsUndone: true } ? EarlierWrites.None : _writes;

    public static bool HasChanges(DbContext db) => EntriesOf(db).Any();

    /// <summary>Does not look for new changes. That could delete a child that the application has just taken from one
    /// parent, and is about to give to another.</summary>
    public static bool HasDetectedChanges(DbContext db)
    {
        bool detects = db.ChangeTracker.AutoDetectChangesEnabled;
        db.ChangeTracker.AutoDetectChangesEnabled = false;
        bool hasChanges = db.ChangeTracker.HasChanges();
        db.ChangeTracker.AutoDetectChangesEnabled = detects;
        return hasChanges;
    }

    /// <summary>Returns true if a transaction has run a statement such as <c>ExecuteUpdate</c> in between.</summary>
    public bool HasWrittenSince(Work earlier) => part is not null && _statements > earlier._statements;

    public Difference CompareTo(Work now)
    {
        (Change Old, Change? Again)[] pairs = [.. Changes.Select(old => (old, now.Find(old)))];
        int remaining = pairs.Count(pair => pair.Again is not null);
        bool isReloaded = pairs.Any(pair => pair.Again is { } again && (!ReferenceEquals(again.Entity, pair.Old.Entity)
            || (pair.Old.State != EntityState.Added && again.Token != pair.Old.Token)));
        bool hasOtherValues = pairs.Any(pair => pair.Again is { } again && again.Values != pair.Old.Values);

        // After a rollback, further statements only repeat those that were undone.
        bool hasMore = hasOtherValues || now.Changes.Count > remaining
            || (now._statements > _statements && part is not { IsUndone: true });
        List<Change> givenUp = [.. from pair in pairs where pair.Again is null select pair.Old];
        var types = givenUp.Select(change => change.Type).ToHashSet();
        bool hasSimilar = now.Changes.Exists(change => types.Contains(change.Type));
        return new(remaining, givenUp, isReloaded, hasOtherValues, hasMore, hasSimilar);
    }

    public Change? ChangeOf(object? entity)
    {
        _byEntity ??= Changes.ToDictionary(change => change.Entity, ReferenceEqualityComparer.Instance);
        return entity is null ? null : _byEntity.GetValueOrDefault(entity);
    }

    /// <summary>Returns the change that does an earlier one again. It has the same object or the same key, and at least
    /// the same columns. An insert can have become an update, because its row turned out to exist.</summary>
    public Change? Find(Change old)
    {
        _byKey ??= Changes.Where(change => change.Key is not null).ToLookup(change => (change.Type, change.Key));
        return _byKey[(old.Type, old.Key)].Prepend(ChangeOf(old.Entity)).FirstOrDefault(change =>
            change is not null && (change.State == EntityState.Deleted) == (old.State == EntityState.Deleted)
            && (change.State != EntityState.Modified || old.Columns.TrueForAll(change.Columns.Contains)));
    }

    /// <summary>Returns true if this work has inserts, and a later save inserts all of those objects again.</summary>
    public bool AreInsertsIn(Work now, bool withSameValues) =>
        Changes.FindAll(change => change.State == EntityState.Added) is [_, ..] inserts
        && inserts.TrueForAll(old => now.Find(old) is { State: EntityState.Added } again
            && ReferenceEquals(again.Entity, old.Entity) && (!withSameValues || again.Values == old.Values));

    private static IEnumerable<EntityEntry> EntriesOf(DbContext db) => db.ChangeTracker.Entries()
        .Where(entry => entry is { State: not EntityState.Unchanged, Entity: not KafkaOutboxRow });

    private static Change Describe(EntityEntry entry)
    {
        (HashCode values, HashCode token) = (default, default);
        (List<string> key, List<IProperty> columns, bool hasKey) = ([], [], true);
        foreach (PropertyEntry property in entry.Properties)
        {
            IProperty column = property.Metadata;
            columns.AddRange(property.IsModified && !column.IsConcurrencyToken ? [column] : []);
            if (column.IsPrimaryKey())
            {
                key.Add($"{Comparable(property.CurrentValue)}");
                hasKey &= !property.IsTemporary;
            }
            else if (column.IsConcurrencyToken)
            {
                token.Add(Comparable(property.OriginalValue));
            }
            else if (column.ValueGenerated == ValueGenerated.Never && !column.IsForeignKey()
                && property.CurrentValue is not (DateTime or DateTimeOffset or null) and var value)
            {
                values.Add((column, Comparable(value)));
            }
        }

        return new(
            entry.Entity, entry.Metadata, entry.State, hasKey ? string.Join('\0', key) : null, columns,
            values.ToHashCode(), token.ToHashCode());
    }

    private static object? Comparable(object? value) => value is byte[] bytes ? Convert.ToBase64String(bytes) : value;

    /// <summary>An insert, update or delete of one of the application's entities.</summary>
    /// <param name="Key">Null if the database has yet to generate the key.</param>
    /// <param name="Columns">The properties that an update changes.</param>
    /// <param name="Values">A hash of the values. It leaves out times, which each attempt may set anew.</param>
    /// <param name="Token">A hash of the concurrency tokens that the change expects in the database.</param>
    internal sealed record Change(
        object Entity, IEntityType Type, EntityState State, string? Key, List<IProperty> Columns, int Values,
        int Token);

    /// <param name="Remaining">The number of earlier changes that the save writes.</param>
    /// <param name="GivenUp">The other earlier changes.</param>
    /// <param name="IsReloaded">True if a change is repeated on a newer version of its row, or on another copy.
    /// </param>
    /// <param name="HasOtherValues">True if a remaining change has other values now.</param>
    /// <param name="HasMore">True if the application has done any further work.</param>
    /// <param name="HasSimilar">True if the save has a change of the same entity type as one that was given up.</param>
    internal sealed record Difference(
        int Remaining, List<Change> GivenUp, bool IsReloaded, bool HasOtherValues, bool HasMore, bool HasSimilar);
}
