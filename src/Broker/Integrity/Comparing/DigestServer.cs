using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>Computes the digests of this broker's replicas. Each request advances one a little, so its sender sets the
/// pace. Thread-safe.</summary>
internal sealed class DigestServer(ReplicaManager replicas, ThreadSwitch otherThread) : IDisposable
{
    private const int MaxRuns = 16;
    private const int RequestMs = 250;

    // A snapshot holds deleted files, so it must not outlive a sender that has died.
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
                (CompareStep.Read, _) => Read(request),
                (CompareStep.Doubt, var partition) => Doubt(request, partition.Log),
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

        LogSnapshot? snapshot = await new CleanerTarget(log, partition.Inspect).RunAsync(
            () => log.IsClosed ? null : new LogSnapshot(log, request.IsByKey));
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
                snapshot, replicas.Time.CreateTimer(_ => Close(key), null, Patience, Timeout.InfiniteTimeSpan));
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

    private CompareResultData Read(CompareData request)
    {
        Run? run;
        lock (_gate)
        {
            run = _runs.GetValueOrDefault((request.BrokerId, request.RunId));
        }

        if (run is null || request is not { FromOffset: >= 0, Parts: > 0 and <= DigestRange.MaxParts }
            || request.ToOffset < request.FromOffset)
        {
            return Refuse("it has restarted, or has dropped the comparison", isPassing: true);
        }

        CompareResultData result = run.Advance(request, replicas.Time);
        if (result.Sums.Count > 0 || result.Refusal.Length > 0)
        {
            Close((request.BrokerId, request.RunId));
        }

        return result;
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

    private sealed class Run(LogSnapshot snapshot, ITimer expiry) : IDisposable
    {
        private readonly Lock _reading = new();
        private LogDigest? _digest;
        private bool _isDisposed;

        public CompareResultData Advance(CompareData request, TimeProvider time)
        {
            lock (_reading)
            {
                if (_isDisposed)
                {
                    return Refuse("it has dropped the comparison", isPassing: true);
                }

                expiry.Change(Patience, Timeout.InfiniteTimeSpan);
                _digest ??= new(snapshot, new(request.FromOffset, request.ToOffset, request.Parts), request.RunId);
                (int bytes, long endMs) = (0, time.MonotonicMs() + RequestMs);
                while (!_digest.IsDone && bytes <= request.MaxBytes && time.MonotonicMs() < endMs)
                {
                    bytes += _digest.Step();
                }

                return new() { ReadBytes = bytes, Sums = [.. _digest.Sums ?? []], Refusal = _digest.Failure ?? "" };
            }
        }

        public void Dispose()
        {
            lock (_reading)
            {
                _isDisposed = true;
                expiry.Dispose();
                snapshot.Dispose();
            }
        }
    }
}
