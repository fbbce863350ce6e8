using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Combines the queued appends of one partition into one write.</summary>
/// <remarks>Ten produce requests that arrive together would otherwise cost ten writes to the same file. Any thread may
/// call <see cref="Enqueue"/>. The partition then calls three methods in a row, on its strand: <see cref="Collect"/>
/// takes the queued appends and asks the partition to admit each one, <see cref="Write"/> passes them to the log, and
/// <see cref="Finish"/> responds to each or lets it wait. See "The path of a record" in
/// src/Broker/Replication/README.md.</remarks>
internal sealed class AppendBurst
{
    private readonly List<Entry> _appends = [];
    private ConcurrentQueue<Entry>? _queued; // created lazily: most partitions get no appends
    private LogAppendResult[] _results = [];
    private LeaderAppend[] _writes = [];

    public bool HasQueued => Volatile.Read(ref _queued) is { IsEmpty: false };

    /// <param name="wakes">Disposed when the append is written or rejected.</param>
    public void Enqueue(PartitionAppend append, WakeScope wakes)
    {
        ConcurrentQueue<Entry> queued = Volatile.Read(ref _queued)
            ?? Interlocked.CompareExchange(ref _queued, new ConcurrentQueue<Entry>(), null) ?? _queued;
        queued.Enqueue(new Entry(append, wakes));
    }

    /// <summary>Dequeues appends and rejects those that cannot be written. Returns false if none remain.</summary>
    public bool Collect(bool mayBeReplaced, RejectedBatches rejected, long nowMs)
    {
        long bytes = 0;
        while (_queued!.TryDequeue(out Entry entry))
        {
            PartitionAppend append = entry.Append;
            ErrorCode error = append.Partition.Admit(append, bytes, mayBeReplaced, nowMs);
            if (error == ErrorCode.None)
            {
                bytes += append.ToLeaderAppend().Records.Length;
                _appends.Add(entry);
                continue;
            }

            using WakeScope wakes = entry.Wakes;
            append.Operation.CompleteAppend(append, rejected.Excuse(append, error, nowMs), wakes);
        }

        return _appends.Count > 0;
    }

    /// <summary>Writes the collected appends to the log in one call. Returns a new scope of the last append's wake
    /// list, which stays open after <see cref="Finish"/> has disposed the scopes of the appends.</summary>
    public WakeScope Write(PartitionLog log, int leaderEpoch)
    {
        int count = _appends.Count;
        if (_writes.Length < count)
        {
            _writes = new LeaderAppend[count * 2];
            _results = new LogAppendResult[count * 2];
        }

        for (int i = 0; i < count; i++)
        {
            _writes[i] = _appends[i].Append.ToLeaderAppend();
        }

        log.AppendAsLeader(_writes.AsSpan(0, count), leaderEpoch, _results.AsSpan(0, count));
        Array.Clear(_writes, 0, count);
        return _appends[^1].Wakes.Share();
    }

    /// <summary>Completes the appends, or lets them wait.</summary>
    public void Finish(WaitingAppends waiting, RejectedBatches rejected, long nowMs)
    {
        for (int i = 0; i < _appends.Count; i++)
        {
            using WakeScope wakes = _appends[i].Wakes;
            PartitionAppend append = _appends[i].Append;
            int bytes = append.ToLeaderAppend().Records.Length;
            ErrorCode error = rejected.Excuse(append, _results[i].Error, nowMs);
            append.Appended(_results[i]);
            if (!_results[i].IsSuccess)
            {
                append.Partition.Traffic.ProduceFailed();
                append.Operation.CompleteAppend(append, error, wakes);
            }
            else
            {
                waiting.Add(append, wakes);
                append.Partition.Traffic.Produced(bytes, _results[i].LastOffset - _results[i].BaseOffset + 1);
            }
        }

        Array.Clear(_results, 0, _appends.Count);
        _appends.Clear();
    }

    private readonly record struct Entry(PartitionAppend Append, WakeScope Wakes);
}
