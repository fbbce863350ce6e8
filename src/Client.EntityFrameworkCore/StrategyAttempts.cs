using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Keeps the events of a context right while an execution strategy repeats the application's code.</summary>
/// <remarks>EF Core does not reset a context between attempts. Suppose that an attempt adds order 7 and its event, and
/// its save times out. The next attempt adds both again. EF Core recognizes the order as the same object, but would
/// store two events. So a repeated event takes the place of the equal one that is left over. Where we cannot tell which
/// events the application means, the attempt fails and says how to write it.</remarks>
internal sealed class StrategyAttempts(DbContext db)
{
    private const string Remedy =
        "Begin each attempt with ChangeTracker.Clear(), and create the entities and their events inside it";

    // The uncommitted events that were added before the strategy began, and since then.
    private readonly List<KafkaOutboxRow> _addedBefore = [];
    private readonly List<KafkaOutboxRow> _addedInside = [];
    private readonly List<KafkaOutboxRow> _leftovers = [];
    private readonly Dictionary<object, int> _eventsSavedWith = new(ReferenceEqualityComparer.Instance);
    private (ExecutionStrategy? Strategy, Exception? LastError) _attempt;

    /// <summary>True if a failed attempt has left events that this one has not added again.</summary>
    public bool HasLeftovers => _leftovers.Count > 0;

    /// <summary>Notices whether a new attempt has begun. Call it before each event and each save.</summary>
    public void Observe()
    {
        ExecutionStrategy? strategy = ExecutionStrategy.Current;
        Exception? lastError = strategy is null ? null : ErrorsOf(strategy).LastOrDefault();
        if (_attempt == (strategy, lastError))
        {
            return;
        }

        _leftovers.Clear();
        _addedInside.RemoveAll(row => db.Entry(row).State != EntityState.Added);
        if (strategy != _attempt.Strategy || lastError is null)
        {
            _addedBefore.RemoveAll(row => db.Entry(row).State != EntityState.Added);
            _addedBefore.AddRange(_addedInside);
            _addedInside.Clear();
            _eventsSavedWith.Clear();
        }
        else if (_addedBefore.Exists(row => db.Entry(row).State == EntityState.Unchanged))
        {
            // Saving the event again could send it without its order, which EF Core also regards as saved.
            throw new InvalidOperationException("An event was added before the execution strategy began, and was "
                + $"saved in a transaction that has failed. This attempt would commit without it. {Remedy}");
        }

        _leftovers.AddRange(_addedInside);
        _attempt = (strategy, lastError);
    }

    /// <summary>Adds a row to the context and returns it, or returns the leftover that it repeats.</summary>
    public KafkaOutboxRow Add(KafkaOutboxRow row)
    {
        if (_leftovers.Find(old => IsOfSameTopic(old) && old.Key.AsSpan().SequenceEqual(row.Key)
            && old.Value.AsSpan().SequenceEqual(row.Value)) is { } repeated)
        {
            _leftovers.Remove(repeated);
            return repeated;
        }

        if (_leftovers.Exists(IsOfSameTopic))
        {
            throw new InvalidOperationException($"The context still has a different event for '{row.Topic}' from a "
                + $"failed attempt of the execution strategy, and both would be sent. {Remedy}");
        }

        _addedInside.Add(row);
        return db.Add(row).Entity;

        bool IsOfSameTopic(KafkaOutboxRow old) => old.Topic == row.Topic && db.Entry(old).State != EntityState.Detached;
    }

    /// <summary>Fails a save that inserts the same object as an earlier attempt, but with fewer events. That happens
    /// if an order hands out its domain events only once, and the first attempt has taken them.</summary>
    public void CheckSave()
    {
        if (_attempt.Strategy is null || _addedBefore.Count + _addedInside.Count + _eventsSavedWith.Count == 0)
        {
            return;
        }

        object[] added =
            [.. from it in db.ChangeTracker.Entries() where it.State == EntityState.Added select it.Entity];
        int events = added.Count(entity => entity is KafkaOutboxRow);
        foreach (object entity in added)
        {
            if (!_eventsSavedWith.TryAdd(entity, events) && _attempt.LastError is not null
                && events < _eventsSavedWith[entity])
            {
                throw new InvalidOperationException("A failed attempt of the execution strategy has taken an event of "
                    + $"this {entity.GetType().Name}. This attempt would commit without it. {Remedy}");
            }
        }
    }

    /// <summary>Forgets the events that were added so far, because no attempt can undo their save.</summary>
    public void Forget()
    {
        _eventsSavedWith.Clear();
        _addedBefore.Clear();
        _addedInside.Clear();
    }

    // This protected property is the only sign that EF Core gives of a new attempt.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> ErrorsOf(ExecutionStrategy strategy);
}
