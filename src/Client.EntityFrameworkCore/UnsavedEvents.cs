using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Follows the events of one context until they commit, and then wakes the relay.</summary>
/// <remarks>An event is normally serialized when it is added. The first events of a topic can have to wait for the
/// schema registry. The save then waits for them, and fails if they fail.</remarks>
internal sealed class UnsavedEvents(DbContext db)
{
    private static readonly ConditionalWeakTable<DbContext, UnsavedEvents> ByContext = [];

    private readonly Queue<(KafkaOutboxRow Row, Task FirstAttempt, Func<Task> Serialize)> _unserialized = [];
    private readonly StrategyAttempts _attempts = new(db);
    private OutboxRelay? _relay;
    private bool _hasUnsaved;
    private bool _hasUncommitted;
    private bool _isSaving;

    // A context whose constructor takes no options does not get our interceptor.
    private bool IsIntercepted => db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()
        ?.Interceptors?.Contains(OutboxInterceptor.Instance) == true;

    public static UnsavedEvents Of(DbContext db) => ByContext.GetValue(db, static context => new(context));

    /// <param name="serialize">Fills the row.</param>
    /// <returns>The id of the event.</returns>
    public Guid Add(KafkaOutboxRow row, OutboxRelay relay, Func<Task> serialize)
    {
        _attempts.Observe();
        if (_attempts.HasLeftovers)
        {
            // The event is compared with them by its bytes, so all must be serialized now.
            SerializeAsync(CancellationToken.None).GetAwaiter().GetResult();
        }

        // An interceptor of the application can add an event during a save, after ours has run.
        Task attempt = serialize();
        if (attempt.IsCompleted || _isSaving || !IsIntercepted)
        {
            attempt.GetAwaiter().GetResult();
        }
        else
        {
            _unserialized.Enqueue((row, attempt, serialize));
        }

        (_relay, _hasUnsaved) = (relay, true);
        return _attempts.Add(row).EventId;
    }

    public Task OnSavingAsync(CancellationToken cancellation)
    {
        _attempts.Observe();
        _attempts.CheckSave();
        return SerializeAsync(cancellation);
    }

    private async Task SerializeAsync(CancellationToken cancellation)
    {
        for (; _unserialized.TryPeek(out var next); _unserialized.Dequeue())
        {
            // The row is gone if the application has cleared the tracker, or if a pool has reset the context.
            if (db.Entry(next.Row).State == EntityState.Added)
            {
                Task attempt = next.FirstAttempt is { IsCompleted: true, IsCompletedSuccessfully: false }
                    ? next.Serialize()
                    : next.FirstAttempt;
                await attempt.WaitAsync(cancellation).NoContext();
            }
        }

        _isSaving = true;
    }

    public void OnSaved()
    {
        (_hasUncommitted, _hasUnsaved, _isSaving) = (_hasUncommitted || _hasUnsaved, false, false);
        if (ExecutionStrategy.Current is null)
        {
            _attempts.Forget();
        }

        if (_hasUncommitted && Transaction.Current is { } ambient)
        {
            ambient.TransactionCompleted += (_, _) => _relay?.Wake();
        }
        else if (db.Database.CurrentTransaction is null)
        {
            OnCommitted();
        }
    }

    public void OnCommitted()
    {
        if (_hasUncommitted)
        {
            _hasUncommitted = false;
            _attempts.Forget();
            _relay?.Wake();
        }
    }
}
