using System.Transactions;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Follows a <c>TransactionScope</c>, of which EF Core reports neither the commit nor the rollback.</summary>
/// <remarks>The scope can end after its context, and its timeout ends it on another thread.</remarks>
internal sealed class AmbientTransaction : IEnlistmentNotification
{
    private readonly Transaction _transaction;
    private volatile TransactionStatus _status = TransactionStatus.Active;

    public AmbientTransaction(Transaction transaction)
    {
        _transaction = transaction;
        transaction.TransactionCompleted += (_, ended) =>
        {
            _status = ended.Transaction!.TransactionInformation.Status;
            if (_status != TransactionStatus.Aborted)
            {
                Committed?.Invoke();
            }
        };

        // The enlistment lets Prepare veto the commit. Any other kind of enlistment would force the database's driver
        // into a two-phase commit.
        transaction.EnlistVolatile(this, EnlistmentOptions.EnlistDuringPrepareRequired);
    }

    public TransactionStatus Status => _status;

    /// <summary>Returns the reason why the transaction must not commit, or null.</summary>
    public Func<Exception?> Objection { get; set; } = () => null;

    public Action? Committed { get; set; }

    public bool Is(Transaction? other) => _transaction == other;

    public void Prepare(PreparingEnlistment preparingEnlistment)
    {
        if (Objection() is { } reason)
        {
            preparingEnlistment.ForceRollback(reason);
        }
        else
        {
            preparingEnlistment.Done();
        }
    }

    public void Commit(Enlistment enlistment) => enlistment.Done();

    public void Rollback(Enlistment enlistment) => enlistment.Done();

    public void InDoubt(Enlistment enlistment) => enlistment.Done();
}
