using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports the application's transactions and savepoints to the <see cref="ContextEvents"/> of their context.
/// </summary>
internal sealed class TransactionHooks(ContextEvents events) : IDbTransactionInterceptor
{
    // Null during a save. The transaction or the savepoint that EF Core creates for a single save is part of that save,
    // and is not reported as one of the application's.
    private ContextEvents? Listener => events is { HasHooks: true, IsWriting: false } ? events : null;

    public DbTransaction TransactionStarted(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        Listener?.OnBegun(eventData.TransactionId, isForeign: false);
        return result;
    }

    public ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result,
        CancellationToken cancellationToken) => new(TransactionStarted(connection, eventData, result));

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        Listener?.OnBegun(eventData.TransactionId, isForeign: true);
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result,
        CancellationToken cancellationToken) => new(TransactionUsed(connection, eventData, result));

    public InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Listener?.OnCommittingAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken)
    {
        await (Listener?.OnCommittingAsync(isAsync: true, cancellationToken) ?? Task.CompletedTask).NoContext();
        return result;
    }

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) =>
        Listener?.OnCommitted();

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    public void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData) =>
        Listener?.OnRolledBack(isWhole: true);

    public Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken)
    {
        TransactionRolledBack(transaction, eventData);
        return Task.CompletedTask;
    }

    public InterceptionResult CreatingSavepoint(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Listener?.OnCreatingSavepointAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult> CreatingSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken)
    {
        await (Listener?.OnCreatingSavepointAsync(isAsync: true, cancellationToken) ?? Task.CompletedTask).NoContext();
        return result;
    }

    public void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData) =>
        Listener?.OnRolledBack(isWhole: false);

    public Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }
}
