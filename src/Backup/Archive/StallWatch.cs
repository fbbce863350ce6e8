using KRaftSharp.Backup.Format;
using KRaftSharp.Operations;

namespace KRaftSharp.Backup.Archive;

/// <summary>Ends a backup command that has made no progress for some time.</summary>
/// <remarks>A command that hangs on a dead network folder would never exit, and its scheduler would start no further
/// backup. A fixed timeout does not fit, because the first restore point can rightly take days. So the limit counts
/// from the last response of the store or the last copied bytes.</remarks>
internal static class StallWatch
{
    private const int Looks = 10;

    /// <exception cref="BackupException">The step has stalled. It is cancelled and not awaited, because nothing
    /// interrupts a call to a network folder.</exception>
    public static async Task<T> RunAsync<T>(
        BackupArchive archive, TimeSpan limit, Func<CancellationToken, Task<T>> step, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<T> running = step(stop.Token);
        for (int idle = 0; idle < Looks;)
        {
            (long, long, long) before = Activity();
            await ((Task)running).WaitAsync(limit / Looks, archive.Services.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing
                    | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (running.IsCompleted)
            {
                return await running;
            }

            idle = Activity() == before ? idle + 1 : 0;
        }

        stop.Cancel();
        throw new BackupException(
            $"the work on {archive.Name} made no progress for {Amounts.DurationInWords((long)limit.TotalMilliseconds)}",
            "the store or the cluster hangs, and the earlier restore points are safe. --max-stall changes this limit");

        (long, long, long) Activity() =>
            (archive.Responses, archive.Services.Progress.Done, archive.Services.Progress.Bytes);
    }
}
