using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports the application's transactions and savepoints to the <see cref="ContextEvents"/> of their context.
/// </summary>
/// <remarks>The transaction or the savepoint that EF Core creates for a single save is part of that save.</remarks>
internal sealed class TransactionHooks(ContextEvents events) : IDbTransactionInterceptor
{
    private ContextTransactions Transactions => events.Transactions;

    public DbTransaction TransactionStarted(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        if (events.IsWriting)
        {
            Transactions.OnBegunBySave(eventData.TransactionId);
        }
        else
        {
            Transactions.OnBegun(eventData.TransactionId, isForeign: false);
        }

        return result;
    }

    public ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result,
        CancellationToken cancellationToken) => new(TransactionStarted(connection, eventData, result));

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        Transactions.OnBegun(eventData.TransactionId, isForeign: true);
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result,
        CancellationToken cancellationToken) => new(TransactionUsed(connection, eventData, result));

    public InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        BeforeCommitAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken)
    {
        await BeforeCommitAsync(isAsync: true, cancellationToken).NoContext();
        return result;
    }

    // Otherwise a later save would store the event after the savepoint, and a rollback to the savepoint would undo the
    // event, but keep the write that it describes.
    public InterceptionResult CreatingSavepoint(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        BeforeSavepointAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult> CreatingSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken)
    {
        await BeforeSavepointAsync(isAsync: true, cancellationToken).NoContext();
        return result;
    }

    public void CreatedSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (OfApplication() is { } current)
        {
            Transactions.OnSavepoint(current);
        }
    }

    public Task CreatedSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken)
    {
        CreatedSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    public void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (OfApplication() is { } current)
        {
            Transactions.OnRolledBackToSavepoint(current);
        }
    }

    public Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) =>
        Transactions.OnEnded(eventData.TransactionId, TransactionStatus.Committed);

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    // For a transaction of UseTransaction, nothing else shows the rollback.
    public void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData) =>
        Transactions.OnEnded(eventData.TransactionId, TransactionStatus.Aborted);

    public Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken)
    {
        TransactionRolledBack(transaction, eventData);
        return Task.CompletedTask;
    }

    private AppTransaction? OfApplication() => events.IsWriting ? null : Transactions.Current();

    private Task BeforeCommitAsync(bool isAsync, CancellationToken cancellation) =>
        OfApplication() is { } current ? events.OnCommittingAsync(current, isAsync, cancellation) : Task.CompletedTask;

    private Task BeforeSavepointAsync(bool isAsync, CancellationToken cancellation) =>
        OfApplication() is { } current ? events.SaveDueEventsAsync(current, isAsync, cancellation) : Task.CompletedTask;
}
