using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Lets a test see, fail or hold the asynchronous statements of one instance.</summary>
internal sealed class StatementHooks : DbCommandInterceptor
{
    public Action<string> Before { get; set; } = _ => { };

    public Func<string, Task> AfterRead { get; set; } = _ => Task.CompletedTask;

    /// <summary>Like <see cref="AfterRead"/>, but only for a query that has found a row.</summary>
    public Func<string, Task> AfterRows { get; set; } = _ => Task.CompletedTask;

    /// <summary>Completes when the next statement with one of these texts begins.</summary>
    public Task NextAsync(params string[] texts)
    {
        TaskCompletionSource seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Before += sql => _ = texts.Any(sql.Contains) && seen.TrySetResult();
        return seen.Task.WaitAsync(KRaftSharp.Testing.Wait.Timeout);
    }

    /// <summary>Makes the next statement with this text time out, and completes then.</summary>
    public Task FailNextAsync(string text)
    {
        int hits = 0;
        Task seen = NextAsync(text);
        Before += sql =>
        {
            if (sql.Contains(text) && Interlocked.Increment(ref hits) == 1)
            {
                throw new TimeoutException();
            }
        };
        return seen;
    }

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        Before(TextOf(command));
        return new(result);
    }

    public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result,
        CancellationToken cancellationToken = default)
    {
        Before(TextOf(command));
        return new(result);
    }

    public override async ValueTask<InterceptionResult> DataReaderClosingAsync(
        DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        await AfterRead(TextOf(command));

        // The count includes the read that finds the end.
        await (eventData.ReadCount > 1 ? AfterRows(TextOf(command)) : Task.CompletedTask);
        return result;
    }

    // MariaDB puts names into backticks.
    private static string TextOf(DbCommand command) => command.CommandText.Replace('`', '"');
}
