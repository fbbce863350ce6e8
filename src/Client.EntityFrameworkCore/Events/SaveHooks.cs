using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports the saves of a context to its <see cref="ContextEvents"/>, around the application's interceptors.
/// </summary>
/// <param name="application">All interceptors of the application as one, or null if it has none.</param>
internal sealed class SaveHooks(ISaveChangesInterceptor? application, ContextEvents events) : ISaveChangesInterceptor
{
    private static readonly ISaveChangesInterceptor None = new NoInterceptor();

    private readonly ISaveChangesInterceptor _inner = application ?? None;

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        try
        {
            result = _inner.SavingChanges(eventData, result);
            events.OnSavingAsync(CancellationToken.None).GetAwaiter().GetResult();
            return result;
        }
        catch (Exception error)
        {
            // EF Core does not report a save that an interceptor has refused, for example after a validation.
            events.OnSaveFailed(error);
            throw;
        }
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken)
    {
        try
        {
            result = await _inner.SavingChangesAsync(eventData, result, cancellationToken).NoContext();
            await events.OnSavingAsync(cancellationToken).NoContext();
            return result;
        }
        catch (Exception error)
        {
            events.OnSaveFailed(error);
            throw;
        }
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        events.OnSavedAsync(result, isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        result = _inner.SavedChanges(eventData, result);
        events.SaveLateEventsAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken)
    {
        await events.OnSavedAsync(result, isAsync: true, cancellationToken).NoContext();
        result = await _inner.SavedChangesAsync(eventData, result, cancellationToken).NoContext();
        await events.SaveLateEventsAsync(isAsync: true, cancellationToken).NoContext();
        return result;
    }

    public void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        events.OnSaveFailed(eventData.Exception);
        _inner.SaveChangesFailed(eventData);
    }

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken)
    {
        events.OnSaveFailed(eventData.Exception);
        return _inner.SaveChangesFailedAsync(eventData, cancellationToken);
    }

    public void SaveChangesCanceled(DbContextEventData eventData)
    {
        events.OnSaveFailed(error: null);
        _inner.SaveChangesCanceled(eventData);
    }

    public Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken)
    {
        events.OnSaveFailed(error: null);
        return _inner.SaveChangesCanceledAsync(eventData, cancellationToken);
    }

    // A concurrency conflict is not reported as a failure here, because the application's interceptor can suppress it.
    // If the conflict does fail the save, ContextEvents hears of it through the event SaveChangesFailed.
    public InterceptionResult ThrowingConcurrencyException(
        ConcurrencyExceptionEventData eventData, InterceptionResult result) =>
        _inner.ThrowingConcurrencyException(eventData, result);

    public ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData, InterceptionResult result, CancellationToken cancellationToken) =>
        _inner.ThrowingConcurrencyExceptionAsync(eventData, result, cancellationToken);

    private sealed class NoInterceptor : ISaveChangesInterceptor;
}
