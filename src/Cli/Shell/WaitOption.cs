using System.CommandLine;

namespace KRaftSharp.Cli;

/// <summary>The time limit of a command whose purpose is to wait.</summary>
internal static class WaitOption
{
    public static Option<int> Create() => new("--wait-ms")
    {
        Description = "The longest wait in milliseconds, or with a unit such as 30s",
        CustomParser = UnitOption.Parse,
        DefaultValueFactory = static _ => 60_000,
        HelpName = "ms",
    };

    /// <summary>Returns the limit. A user who gave only <c>--timeout-ms</c> may expect that to end the wait, and gets a
    /// warning that it does not.</summary>
    public static int Read(ToolContext context, Option<int> option)
    {
        int limitMs = context.Value(option);
        if (context.HasTimeout && !context.IsGiven(option))
        {
            context.Warn($"waiting up to {limitMs / 1000} s (--wait-ms); --timeout-ms limits only each request");
        }

        return limitMs;
    }

    /// <summary>Returns false if the time is over.</summary>
    public static async Task<bool> RunAsync(
        int limitMs, Func<CancellationToken, Task> wait, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(limitMs > 0 ? limitMs : throw new ArgumentException("--wait-ms must be 1 or more"));
        try
        {
            await wait(limit.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }
}
