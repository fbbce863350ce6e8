using KRaftSharp.Log.Integrity;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Scrubbing: reads all logs of a broker again and again at a limited rate, to find corruption.</summary>
/// <remarks>A disk can corrupt old records that no consumer reads. Unnoticed, that becomes a loss when the other
/// replicas fail too. So each scan verifies every log, and a leader also compares its partition's replicas
/// (<see cref="ScanRun"/>). <see cref="ReplicaRepairs"/> repairs what is found. The scan saves its place every 10 s,
/// and continues there after a restart. Between two scans it costs only a timer. See "The scan" in
/// docs/internals/log.md.</remarks>
/// <param name="intervalMs">The time from the start of a scan to the start of the next one.</param>
internal sealed class BackgroundScan(ScanServices services, ScanLedger ledger, long intervalMs, long bytesPerSecond)
    : IDisposable
{
    // The first scan waits for at least this time, or for the interval if that is shorter. A broker that has just
    // started needs its disks to catch up with the leaders.
    private const long MinPauseMs = 60_000;
    private const long SaveIntervalMs = 10_000;

    private readonly SlicePacer _pacer = new(services.Time) { MaxBytesPerSecond = bytesPerSecond };

    /// <summary>Runs the scans. Completes after <see cref="Dispose"/>, once the position of an unfinished scan is
    /// saved.</summary>
    public async Task RunAsync()
    {
        while (!_pacer.IsStopped)
        {
            await _pacer.WaitAsync(TimeExtensions.TimerDelay(Math.Max(DueInMs(), Math.Min(intervalMs, MinPauseMs))));
            await services.OtherThread;
            if (!_pacer.IsStopped && DueInMs() <= MinPauseMs)
            {
                await ScanAsync(ledger.Checkpoint);
            }
        }
    }

    public void Dispose() => _pacer.Dispose();

    private long DueInMs()
    {
        // A scan is due at once if the last one is unfinished, or if there was none. It is also due if the last one's
        // start lies in the future, because a time from a wrong clock must not put off all scans.
        ScanCheckpoint last = ledger.Checkpoint;
        long ageMs = services.Time.WallClockMs() - last.StartedMs;
        return last.Partition is not null || last.StartedMs == 0 || ageMs < 0 ? 0 : intervalMs - ageMs;
    }

    private async Task ScanAsync(ScanCheckpoint from)
    {
        long startedMs = from.Partition is null ? services.Time.WallClockMs() : from.StartedMs;
        TopicPartition[] left = [.. services.Partitions.SkipWhile(partition => partition < from.Partition)];
        ScanRun run = new(services, ledger, left, left.FirstOrDefault() == from.Partition ? from.Offset : 0)
        {
            IsScrubbing = true,
        };
        double allBytes = Math.Max(1, services.Logs.Logs.Sum(static log => log.SizeBytes));
        long savedAtMs = services.Time.MonotonicMs();
        while (!run.IsDone && !_pacer.IsStopped)
        {
            ledger.SetProgress(Math.Clamp(1 - ((run.TotalBytes - run.DoneBytes) / allBytes), 0, 1));
            int bytes = await run.StepAsync();
            if (services.Time.MonotonicMs() - savedAtMs >= SaveIntervalMs)
            {
                SavePlace();
            }

            await _pacer.NextSliceAsync(bytes);
        }

        ledger.SetProgress(null);
        if (run is { IsDone: true, HasSkipped: false })
        {
            ledger.Complete();
        }

        SavePlace();

        void SavePlace()
        {
            // Once a file was skipped, the place is no longer saved until the scan ends. After a restart the scan must
            // meet that file again, or it would count as complete without it.
            savedAtMs = services.Time.MonotonicMs();
            if (run.IsDone || !run.HasSkipped)
            {
                ledger.Save(old => old with { StartedMs = startedMs, Partition = run.Partition, Offset = run.Offset });
            }
        }
    }
}
