using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports the saves and commits of a context to its <see cref="UnsavedEvents"/>.</summary>
internal sealed class OutboxInterceptor : ISaveChangesInterceptor, IDbTransactionInterceptor
{
    public static readonly OutboxInterceptor Instance = new();

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        UnsavedEvents.Of(eventData.Context!).OnSavingAsync(CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken)
    {
        await UnsavedEvents.Of(eventData.Context!).OnSavingAsync(cancellationToken);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        UnsavedEvents.Of(eventData.Context!).OnSaved();
        return result;
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken) =>
        new(SavedChanges(eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) =>
        UnsavedEvents.Of(eventData.Context!).OnCommitted();

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }
}
