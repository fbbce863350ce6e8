using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Lets a handler write only while the transaction of its inbox lives.</summary>
/// <remarks>After a deadlock, MariaDB rolls the whole transaction back, and then commits each further statement by
/// itself. If the handler catches that error and saves a shipment, the shipment would exist without its mark, and the
/// retry would save it again. So each write first asks for the mark, which is gone after a rollback.</remarks>
internal sealed class MarkGuard : IDbCommandInterceptor
{
    /// <summary>The query for the mark of the running handler, or null.</summary>
    public IQueryable<KafkaInboxMark>? Mark { get; set; }

    public static async Task RequireAsync(IQueryable<KafkaInboxMark> mark, CancellationToken cancellation) =>
        Require(await mark.AnyAsync(cancellation));

    public InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result) =>
        Check(eventData, result);

    public InterceptionResult<int> NonQueryExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result) => Check(eventData, result);

    public ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken) => CheckAsync(eventData, result, cancellationToken);

    public ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result,
        CancellationToken cancellationToken) => CheckAsync(eventData, result, cancellationToken);

    private static void Require(bool isMarked)
    {
        if (!isMarked)
        {
            throw new InvalidOperationException("The database has rolled back the transaction of the inbox, for "
                + "example after a deadlock that the handler has caught. Nothing of this attempt is saved");
        }
    }

    private static bool Writes(CommandEventData command) =>
        command.CommandSource is not (CommandSource.LinqQuery or CommandSource.FromSqlQuery);

    private T Check<T>(CommandEventData command, T result)
    {
        Require(Mark is null || !Writes(command) || Mark.Any());
        return result;
    }

    private async ValueTask<T> CheckAsync<T>(CommandEventData command, T result, CancellationToken cancellation)
    {
        Require(Mark is null || !Writes(command) || await Mark.AnyAsync(cancellation).NoContext());
        return result;
    }
}
