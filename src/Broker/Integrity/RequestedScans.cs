using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Serves <c>partitions verify</c>. Each request advances a scan a little, so the sender sets the pace, and a
/// scan ends when its sender does. Thread-safe.</summary>
internal sealed class RequestedScans(ScanServices services, ScanLedger ledger)
{
    private const int MaxRuns = 8;
    private const int RequestBytes = 8 << 20;
    private const int RequestMs = 250;

    private readonly Lock _gate = new();

    // The run that has waited longest for a request is first.
    private readonly List<Entry> _runs = [];
    private bool _isStopped;

    public async Task<VerifyResultData?> RespondAsync(VerifyData request)
    {
        await services.OtherThread;
        Task<VerifyResultData> response;
        lock (_gate)
        {
            if (_isStopped || (_runs.Find(one => one.Id == request.RunId) ?? TryStart(request)) is not { } entry)
            {
                return new VerifyResultData { IsUnknownRun = true };
            }

            _runs.Remove(entry);
            _runs.Add(entry);

            // If a step of this run is still in progress, the request is a retry. It then waits for that step, and
            // starts no second one.
            response = entry.Step = entry.IsBusy ? entry.Step! : AdvanceAsync(entry);
        }

        return await response;
    }

    /// <summary>Completes when no request reads a file any more.</summary>
    public Task StopAsync()
    {
        lock (_gate)
        {
            _isStopped = true;
            return Task.WhenAll(_runs.Where(static one => one.IsBusy).Select(static one => one.Step!));
        }
    }

    private Entry? TryStart(VerifyData request)
    {
        SortedSet<TopicPartition> wanted =
        [
            .. from topic in request.Topics
               from index in topic.Partitions
               select new TopicPartition(topic.Name, index),
        ];
        return wanted.Count > 0 && (_runs.Count < MaxRuns || TryDropOne())
            ? new Entry(request.RunId, new(services, ledger, [.. wanted]), wanted.IsSupersetOf(services.Partitions))
            : null;
    }

    private bool TryDropOne() =>
        _runs.Where(static one => !one.IsBusy).OrderBy(static one => !one.Run.IsDone).FirstOrDefault() is { } idle
        && _runs.Remove(idle);

    private async Task<VerifyResultData> AdvanceAsync(Entry entry)
    {
        ScanRun run = entry.Run;
        long endMs = services.Time.MonotonicMs() + RequestMs;
        for (long bytes = 0; !run.IsDone && bytes < RequestBytes && services.Time.MonotonicMs() < endMs;)
        {
            bytes += await run.StepAsync();
            if (entry.CoversAllLogs && run is { IsDone: true, HasSkipped: false })
            {
                ledger.Complete();
            }
        }

        return new VerifyResultData
        {
            Compares = true,
            IsDone = run.IsDone,
            DoneBytes = run.DoneBytes,
            TotalBytes = run.TotalBytes,
            Findings = !run.IsDone ? [] : run.Findings.ConvertAll(static one => new VerifyResultData.VerifyFinding
            {
                Topic = one.Partition.Topic,
                PartitionIndex = one.Partition.Partition,
                Kind = (sbyte)one.Kind,
                Description = one.Description,
                BrokerId = one.Broker ?? -1,
            }),
        };
    }

    private sealed record Entry(long Id, ScanRun Run, bool CoversAllLogs)
    {
        public Task<VerifyResultData>? Step { get; set; }

        public bool IsBusy => Step is { IsCompleted: false };
    }
}
