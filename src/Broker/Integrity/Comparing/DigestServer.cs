using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>The replica's side of a <see cref="Comparison"/>: it computes the digests of this broker's logs. Each
/// request advances a digest a little, so its sender sets the pace. Thread-safe.</summary>
/// <param name="found">Receives the findings in the segments that a digest for the background scan verifies while it
/// reads them.</param>
/// <param name="scanned">Receives the number of bytes that were read for the background scan.</param>
internal sealed class DigestServer(
    ReplicaManager replicas, ThreadSwitch otherThread, Action<Finding> found, Action<int> scanned) : IDisposable
{
    private const int MaxRuns = 16;
    private const int RequestMs = 250;

    // A comparison without a request for this long is dropped. Its snapshot can keep deleted files open, and must not
    // do so for ever if the sender has died.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly Lock _gate = new();
    private readonly Dictionary<(int Broker, long Id), Run> _runs = [];
    private bool _isDisposed;

    public async Task<CompareResultData?> RespondAsync(CompareData request)
    {
        await otherThread;
        try
        {
            return ((CompareStep)request.Step, replicas.Get(request.TopicId, request.PartitionIndex)) switch
            {
                (CompareStep.Close, _) => Close((request.BrokerId, request.RunId)),
                (_, null) => Refuse("it does not serve this partition", isPassing: true),
                (CompareStep.Open, var partition) => await OpenAsync(request, partition),
                (CompareStep.Read, _) => await ReadAsync(request),
                (CompareStep.Doubt, var partition) => await new CleanerTarget(partition.Log, partition.PostFlushing)
                    .RunAsync(() => Doubt(request, partition.Log)),
                (CompareStep.Forget, var partition) =>
                    await partition.ForgetFollowerAsync(request.BrokerId, request.LeaderEpoch)
                        ? new CompareResultData()
                        : Refuse("the replica is in the ISR, or about to join it", isPassing: true),
                _ => Refuse("it does not know this request"),
            };
        }
        catch (StorageException error)
        {
            return Refuse(error.Message);
        }
    }

    public void Dispose()
    {
        Run[] runs;
        lock (_gate)
        {
            (_isDisposed, runs) = (true, [.. _runs.Values]);
        }

        Array.ForEach(runs, static run => run.Dispose());
    }

    private static CompareResultData Refuse(string reason, bool isPassing = false) =>
        new() { Refusal = reason, IsPassing = isPassing };

    private static CompareResultData Doubt(CompareData request, PartitionLog log)
    {
        if (request.FromOffset < request.ToOffset)
        {
            log.NoteDifference(request.FromOffset, request.ToOffset);
        }

        return new CompareResultData();
    }

    private async Task<CompareResultData> OpenAsync(CompareData request, Partition partition)
    {
        PartitionLog log = partition.Log;
        if (log.IsOffline || log.Damage.Any(static range => range.IsOfSegment))
        {
            return Refuse("its log is corrupt");
        }

        // A comparison by key fails if the cleaner replaces a segment meanwhile, so it normally keeps the files open.
        // Scrubbing does not: it takes hours, in which those files would hold disk space, and the next scan tries again
        // anyway.
        bool holdsFiles = request is { IsByKey: true, IsScrubbing: false };
        LogSnapshot? snapshot = await new CleanerTarget(log, partition.Inspect).RunAsync(
            () => log.IsClosed ? null : new LogSnapshot(log, request.IsByKey, holdsFiles));
        await otherThread;
        (int, long) key = (request.BrokerId, request.RunId);
        lock (_gate)
        {
            if (snapshot is null || _isDisposed || _runs.Count >= MaxRuns || _runs.ContainsKey(key))
            {
                snapshot?.Dispose();
                return Refuse("it is busy", isPassing: true);
            }

            _runs[key] = new Run(
                partition, snapshot,
                replicas.Time.CreateTimer(_ => Close(key), null, Patience, Timeout.InfiniteTimeSpan));
        }

        LogBounds bounds = snapshot.Bounds;
        return new CompareResultData
        {
            StartOffset = bounds.StartOffset,
            StableOffset = bounds.StableOffset,
            HighWatermark = bounds.HighWatermark,
            CompactedEnd = bounds.CompactedEnd,
            CompactedWith = bounds.CompactedWith,
        };
    }

    private async Task<CompareResultData> ReadAsync(CompareData request)
    {
        Run? run;
        lock (_gate)
        {
            run = _runs.GetValueOrDefault((request.BrokerId, request.RunId));
        }

        if (run is null || request is not { FromOffset: >= 0, Parts: > 0 and <= DigestRange.MaxParts }
            || request.ToOffset < request.FromOffset || !run.TryEnter())
        {
            return Refuse("it has restarted, or has dropped the comparison", isPassing: true);
        }

        LogDigest digest = run.Digest ??= NewDigest(run, request);
        (int bytes, long endMs) = (0, replicas.Time.MonotonicMs() + RequestMs);
        while (!digest.IsDone && bytes <= request.MaxBytes && replicas.Time.MonotonicMs() < endMs)
        {
            bytes += await digest.StepAsync();
            await otherThread;
        }

        run.Leave();
        scanned(request.IsScrubbing ? bytes : 0);
        if (digest.IsDone)
        {
            Close((request.BrokerId, request.RunId));
        }

        return new CompareResultData
        {
            ReadBytes = bytes,
            Sums = [.. digest.Sums ?? []],
            SliceSums = [.. digest.SliceSums],
            Refusal = digest.Failure ?? "",
            IsOutdated = digest.IsOutdated,
        };
    }

    private LogDigest NewDigest(Run run, CompareData request)
    {
        CleanerTarget target = new(run.Partition.Log, run.Partition.PostFlushing);
        return new LogDigest(run.Snapshot, new(request.FromOffset, request.ToOffset, request.Parts), request.RunId)
        {
            Scrubbing = request.IsScrubbing
                ? (target, (kind, text) => found(new Finding(target.Log.TopicPartition, kind, text)))
                : null,
        };
    }

    private CompareResultData Close((int, long) key)
    {
        Run? run;
        lock (_gate)
        {
            _runs.Remove(key, out run);
        }

        run?.Dispose();
        return new CompareResultData();
    }

    private sealed record Run(Partition Partition, LogSnapshot Snapshot, ITimer Expiry) : IDisposable
    {
        private int _isReading;

        public LogDigest? Digest { get; set; }

        public bool TryEnter() =>
            Interlocked.Exchange(ref _isReading, 1) == 0 && Expiry.Change(Patience, Timeout.InfiniteTimeSpan);

        public void Leave() => Volatile.Write(ref _isReading, 0);

        public void Dispose()
        {
            Expiry.Dispose();
            Snapshot.Dispose();
        }
    }
}
