using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports the failures to <see cref="ContextEvents"/> that are not those of a save: a failed query or
/// connection, a retry of an execution strategy, and a transaction that is disposed without a commit.</summary>
/// <remarks>EF Core has no interceptor for the last two, but it reports them to the logger behind <c>LogTo</c>. So this
/// class wraps that logger.</remarks>
internal sealed class FailureHooks(IDbContextLogger application, ContextEvents events) : IDbContextLogger
{
    public bool ShouldLog(EventId eventId, LogLevel logLevel) =>
        IsFailure(eventId) || application.ShouldLog(eventId, logLevel);

    public void Log(EventData eventData)
    {
        if (application.ShouldLog(eventData.EventId, eventData.LogLevel))
        {
            application.Log(eventData);
        }

        if (!IsFailure(eventData.EventId) || events is not { HasHooks: true, IsWriting: false })
        {
            return;
        }

        try
        {
            Report(eventData);
        }
        catch (ObjectDisposedException)
        {
            // The context is being disposed with its transaction, so no save can follow.
        }
    }

    private static bool IsFailure(EventId id) => id == RelationalEventId.TransactionDisposed
        || id == CoreEventId.ExecutionStrategyRetrying || id == RelationalEventId.CommandError
        || id == RelationalEventId.ConnectionError || id == RelationalEventId.TransactionError;

    private void Report(EventData failure)
    {
        if (failure.EventId == RelationalEventId.TransactionDisposed)
        {
            events.OnDisposed(((TransactionEventData)failure).TransactionId);
        }
        else if (failure.EventId == CoreEventId.ExecutionStrategyRetrying)
        {
            events.OnStrategyRetrying();
        }
        else
        {
            events.OnQueryFailed();
        }
    }
}
