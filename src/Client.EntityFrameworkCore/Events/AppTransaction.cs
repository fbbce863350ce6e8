using System.Transactions;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A transaction of the application in which a context works: one of EF Core, or a <c>TransactionScope</c>.
/// </summary>
/// <remarks>Its moments are those of the clock of <see cref="TrackedEvents"/>.</remarks>
internal sealed class AppTransaction
{
    private readonly object _identity;

    // A scope can end after its context, and its timeout ends it on another thread.
    private volatile TransactionStatus _status = TransactionStatus.Active;

    // True after a write that the next save would not repeat after a rollback, such as that of ExecuteUpdate or of a
    // save that has accepted its changes.
    private bool _hasUntrackedWrites;

    /// <param name="identity">EF Core's id of the transaction, or the <see cref="Transaction"/> of a scope.</param>
    public AppTransaction(object identity)
    {
        _identity = identity;
        if (identity is Transaction scope)
        {
            scope.TransactionCompleted += (_, ended) => End(ended.Transaction!.TransactionInformation.Status);
        }
    }

    /// <summary>True if the transaction can end without a hook, as one of <c>UseTransaction</c> can.</summary>
    public bool IsForeign { get; init; }

    public long BeganAt { get; init; }

    public StrategyAttempt Attempt { get; } = StrategyAttempt.Current;

    /// <summary>The transaction of a scope that has not ended, or null.</summary>
    public Transaction? OpenScope => _status == TransactionStatus.Active ? _identity as Transaction : null;

    public ScopeGuard? Guard { get; set; }

    public bool HasWritten { get; private set; }

    /// <summary>True after an untracked write since the first savepoint. EF Core does not say to which savepoint it
    /// rolls back.</summary>
    public bool HasUntrackedWritesAfterSavepoint { get; private set; }

    public long? LatestSavepointAt { get; private set; }

    /// <summary>The events that may describe the work before the latest savepoint, and were not saved then.</summary>
    public List<UnsavedEvent> UnsavedAtSavepoint { get; private set; } = [];

    /// <summary>The events from before the execution strategy that this transaction has saved.</summary>
    public List<UnsavedEvent> SavedFromBeforeStrategy { get; } = [];

    public bool IsCommitted => _status == TransactionStatus.Committed;

    public bool IsRolledBack => _status == TransactionStatus.Aborted;

    /// <summary>Runs at the commit, if the transaction has saved events.</summary>
    public Action? Announce { get; set; }

    public bool Is(object? identity) => _identity.Equals(identity);

    /// <param name="staysTracked">True if the context keeps the changes, as after <c>SaveChanges(false)</c>.</param>
    public void OnWritten(bool staysTracked)
    {
        HasWritten = true;
        _hasUntrackedWrites |= !staysTracked;
        HasUntrackedWritesAfterSavepoint |= !staysTracked && LatestSavepointAt is not null;
    }

    public void OnSavepoint(long now, List<UnsavedEvent> unsaved)
    {
        LatestSavepointAt = now;
        UnsavedAtSavepoint = unsaved;
    }

    /// <param name="cause">What has happened, in the words of a refusal.</param>
    public Rollback AsRollback(string cause) =>
        new(cause, Attempt) { Since = BeganAt, HasUntrackedWrites = _hasUntrackedWrites };

    public void End(TransactionStatus status)
    {
        _status = status;
        if (!IsRolledBack)
        {
            Announce?.Invoke();
        }
    }

    /// <summary>Notes that the context has left the transaction. If EF Core owns it and has reported no commit, it
    /// was rolled back or disposed.</summary>
    public void Leave()
    {
        if (_identity is Guid && !IsForeign && !IsCommitted)
        {
            End(TransactionStatus.Aborted);
        }
    }
}
