using System.Transactions;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Rolls a <c>TransactionScope</c> back if its commit would leave an event behind. EF Core has no hook for
/// that commit, so the guard takes part in the transaction.</summary>
/// <param name="findRefusal">Returns the reason to roll back, or null.</param>
internal sealed class ScopeGuard(Func<Exception?> findRefusal) : IEnlistmentNotification
{
    /// <summary>Replaced at the end of the context, because a scope can end after its context.</summary>
    public Func<Exception?> FindRefusal { get; set; } = findRefusal;

    // With this option the guard votes before the database does, which can then still commit in a single phase.
    // PostgreSQL would otherwise need prepared transactions, which are off by default.
    public void EnlistIn(Transaction scope) =>
        scope.EnlistVolatile(this, EnlistmentOptions.EnlistDuringPrepareRequired);

    public void Prepare(PreparingEnlistment preparingEnlistment)
    {
        if (Vote() is { } refusal)
        {
            preparingEnlistment.ForceRollback(refusal);
        }
        else
        {
            preparingEnlistment.Prepared();
        }
    }

    public void Commit(Enlistment enlistment) => enlistment.Done();

    public void Rollback(Enlistment enlistment) => enlistment.Done();

    public void InDoubt(Enlistment enlistment) => enlistment.Done();

    // Detecting changes can throw. Without a vote, the transaction would keep its locks until its timeout.
    private Exception? Vote()
    {
        try
        {
            return FindRefusal();
        }
        catch (Exception error)
        {
            return error;
        }
    }
}
