using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Combines the queued appends of one partition into one write.</summary>
/// <remarks>Any thread may enqueue. Collect, write and finish run on the partition's strand.</remarks>
internal sealed class AppendBurst
{
    private readonly List<PartitionAppend> _appends = [];
    private ConcurrentQueue<PartitionAppend>? _queued; // created lazily: most partitions get no appends
    private LogAppendResult[] _results = [];
    private LeaderAppend[] _writes = [];

    public bool HasQueued => Volatile.Read(ref _queued) is { IsEmpty: false };

    public void Enqueue(PartitionAppend append)
    {
        ConcurrentQueue<PartitionAppend> queued = Volatile.Read(ref _queued)
            ?? Interlocked.CompareExchange(ref _queued, new ConcurrentQueue<PartitionAppend>(), null) ?? _queued;
        queued.Enqueue(append);
    }

    /// <summary>Dequeues appends and rejects those that cannot be written. Returns false if none remain.</summary>
    public bool Collect(ReplicationState state, long logEndOffset, PartitionServices services)
    {
        bool mayBeReplaced = services.Lease.MayBeReplaced(state, services.NowMs);
        while (_queued!.TryDequeue(out PartitionAppend? append))
        {
            ErrorCode error = mayBeReplaced
                ? ErrorCode.NotLeaderOrFollower
                : CheckAppend(state, append.Operation.RequiredAcks);
            if (error == ErrorCode.None && append.ExpectedOffset >= 0
                && (append.ExpectedOffset != logEndOffset || _appends.Count > 0))
            {
                error = ErrorCode.OffsetOutOfRange;
            }

            if (error == ErrorCode.None && !append.IsCompleted)
            {
                _appends.Add(append);
                continue;
            }

            append.Operation.CompleteAppend(append, error, append.Operation.Wakes);
            append.Operation.Wakes.Exit();
        }

        return _appends.Count > 0;
    }

    /// <summary>Writes the collected appends. Returns a wake list that the caller must exit.</summary>
    public WakeList Write(PartitionLog log, int leaderEpoch)
    {
        int count = _appends.Count;
        if (_writes.Length < count)
        {
            _writes = new LeaderAppend[count * 2];
            _results = new LogAppendResult[count * 2];
        }

        for (int i = 0; i < count; i++)
        {
            _writes[i] = _appends[i].ToLeaderAppend();
        }

        log.AppendAsLeader(_writes.AsSpan(0, count), leaderEpoch, _results.AsSpan(0, count));
        Array.Clear(_writes, 0, count);
        WakeList wakes = _appends[^1].Operation.Wakes;
        wakes.Enter();
        return wakes;
    }

    /// <summary>Completes the appends, or queues them for the high watermark or for the leader's flush.</summary>
    public void Finish(ReplicationState state, AckQueue acks, ref AckQueue? leaderAcks)
    {
        for (int i = 0; i < _appends.Count; i++)
        {
            PartitionAppend append = _appends[i];
            ProduceOperation operation = append.Operation;
            int bytes = append.ToLeaderAppend().Records.Length;
            append.Appended(_results[i]);
            if (!_results[i].IsSuccess)
            {
                append.Partition.Traffic.ProduceFailed();
                operation.CompleteAppend(append, _results[i].Error, operation.Wakes);
            }
            else if (operation.RequiredAcks == 1 && append.RequiredOffset > state.FlushLimit)
            {
                (leaderAcks ??= new AckQueue()).Add(append);
            }
            else if (operation.RequiredAcks != -1)
            {
                operation.CompleteAppend(append, ErrorCode.None, operation.Wakes);
            }
            else if (append.RequiredOffset <= state.AcknowledgedEnd)
            {
                operation.CompleteAppend(append, state.Acknowledgement, operation.Wakes);
            }
            else
            {
                acks.Add(append);
            }

            if (_results[i].IsSuccess)
            {
                append.Partition.Traffic.Produced(bytes, _results[i].LastOffset - _results[i].BaseOffset + 1);
            }

            operation.Wakes.Exit();
        }

        Array.Clear(_results, 0, _appends.Count);
        _appends.Clear();
    }

    /// <summary>Returns the error that prevents an append, or None.</summary>
    /// <param name="leaderEpoch">The required leader epoch, or null for any.</param>
    public static ErrorCode CheckAppend(ReplicationState state, short requiredAcks, int? leaderEpoch = null)
    {
        if (state.Role != PartitionRole.Leader || (leaderEpoch ?? state.LeaderEpoch) != state.LeaderEpoch)
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        return requiredAcks == -1 && state.IsUnderMinIsr ? ErrorCode.NotEnoughReplicas : ErrorCode.None;
    }
}
