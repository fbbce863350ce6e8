using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Reports the writes to <see cref="ContextEvents"/> that need no save, such as <c>ExecuteUpdate</c>.
/// </summary>
internal sealed class WriteHooks(ContextEvents events) : IDbCommandInterceptor
{
    public int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
    {
        Report();
        return result;
    }

    public ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken) =>
        new(NonQueryExecuted(command, eventData, result));

    // A query can write too, such as an UPDATE with RETURNING.
    public InterceptionResult DataReaderDisposing(
        DbCommand command, DataReaderDisposingEventData eventData, InterceptionResult result)
    {
        if (eventData.RecordsAffected > 0)
        {
            Report();
        }

        return result;
    }

    private void Report()
    {
        if (events is { HasHooks: true, IsWriting: false })
        {
            events.Transactions.OnStatement();
        }
    }
}
