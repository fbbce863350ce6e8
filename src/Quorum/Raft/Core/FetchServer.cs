using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>Serves fetches in one leader epoch: tracks progress, moves the high watermark, parks requests.</summary>
/// <remarks>
/// <para>Followers pull, and a fetch is also their acknowledgement: a follower that fetches at offset 101 has flushed
/// all records below 101. If three voters have flushed up to 105, 101 and 98, a majority has the records below 101, and
/// <see cref="LeaderProgress"/> makes that the high watermark.</para>
/// <para>The offset counts only if the follower's log matches the leader's. If the follower's last record is of epoch 4
/// at offset 102, and epoch 4 ends at 100 in this log, the response names that end, and the follower truncates. A
/// follower that is behind the log start is sent to a snapshot.</para>
/// <para>A fetch that finds neither new records nor a new high watermark is parked until there is news or its wait
/// ends. See src/Quorum/Raft/README.md.</para>
/// </remarks>
internal sealed class FetchServer(
    RaftOptions options, RaftLogState log, RaftOutbox outbox, LeaderProgress progress, LeaderAndEpoch leader)
{
    private const int MaxParked = 10_000;

    private List<ParkedFetch> _parked = [];

    public long DeadlineMs => _parked.Aggregate(long.MaxValue, (next, parked) => Math.Min(next, parked.DeadlineMs));

    public void OnFetch(long nowMs, object token, RaftRequest.Fetch request)
    {
        Touch(nowMs, request.Replica);
        if (!TryRespond(nowMs, token, request, canWait: request.MaxWaitMs > 0 && _parked.Count < MaxParked))
        {
            long deadlineMs = nowMs + Math.Min(request.MaxWaitMs, options.FetchTimeoutMs);
            ReplaceParked(new ParkedFetch(token, request, deadlineMs));
        }
    }

    public void Touch(long nowMs, ReplicaKey replica)
    {
        if (progress.Find(replica, nowMs) is { } known)
        {
            known.Touch(replica, nowMs);
            known.NextBeginMs = nowMs + options.BeginEpochIntervalMs;
        }
    }

    public void AdvanceHighWatermark(long nowMs)
    {
        long held = progress.MajorityOffset(log.DurableEnd);
        if (held > log.HighWatermark)
        {
            log.Commit(held);
            RetryParked(nowMs);
        }
    }

    /// <summary>Completes the parked fetches that have new data or have timed out.</summary>
    public void RetryParked(long nowMs)
    {
        if (_parked.Count == 0)
        {
            return;
        }

        List<ParkedFetch> waiting = _parked;
        _parked = [];
        foreach (ParkedFetch parked in waiting)
        {
            if (!TryRespond(nowMs, parked.Token, parked.Request, canWait: nowMs < parked.DeadlineMs))
            {
                _parked.Add(parked);
            }
        }
    }

    /// <summary>Rejects the parked fetches because this replica no longer leads.</summary>
    public void Close(LeaderAndEpoch next)
    {
        ErrorCode error = leader.Epoch < next.Epoch ? ErrorCode.FencedLeaderEpoch : ErrorCode.NotLeaderOrFollower;
        _parked.ForEach(parked => outbox.Respond(parked.Token, new RaftResponse.Fetch(error, next)));
    }

    /// <returns>False if the request should be parked.</returns>
    private bool TryRespond(long nowMs, object token, RaftRequest.Fetch request, bool canWait)
    {
        if (FindDivergence(request.FetchOffset, request.LastFetchedEpoch, request.LastChecksum) is { } divergence)
        {
            outbox.Respond(token, divergence);
            return true;
        }

        progress.Find(request.Replica, nowMs)?.Fetched(request.FetchOffset, log.EndOffset, nowMs);
        AdvanceHighWatermark(nowMs);
        bool hasRecords = log.EndOffset > request.FetchOffset;
        if (canWait && !hasRecords && log.HighWatermark <= request.HighWatermark)
        {
            return false;
        }

        outbox.Respond(token, NewFetchResponse() with { ReadFrom = hasRecords ? request.FetchOffset : null });
        return true;
    }

    private RaftResponse.Fetch NewFetchResponse() => new(ErrorCode.None, leader)
    {
        HighWatermark = log.HighWatermark,
        LogStartOffset = log.View.StartOffset,
    };

    /// <summary>Returns a response with a diverging epoch or a snapshot, or null if the logs match.</summary>
    private RaftResponse.Fetch? FindDivergence(long offset, int epoch, uint? checksum)
    {
        if (offset == 0 && epoch == 0 && log.View.StartOffset == 0)
        {
            return null;
        }

        if (log.View.EarliestSnapshot is { } earliest
            && (offset < log.View.StartOffset
                || (offset == log.View.StartOffset && epoch != earliest.Epoch)
                || epoch < earliest.Epoch))
        {
            return NewFetchResponse() with { SnapshotId = log.View.LatestSnapshot };
        }

        LogPoint end = log.View.EndOffsetForEpoch(epoch);
        if (end.Epoch != epoch || end.EndOffset < offset)
        {
            return NewFetchResponse() with { Diverging = end };
        }

        // The follower's last batch can have this log's epoch and offset, but another checksum. Then that epoch had two
        // leaders, and equal epochs no longer prove equal records. So the response says that the logs diverge at offset
        // 0. See docs/internals/histories.md.
        return checksum is not null && log.View.ChecksumBefore(offset) is { } own && own != checksum
            ? NewFetchResponse() with { Diverging = new LogPoint(0, 0) }
            : null;
    }

    // A second fetch from a replica means that it abandoned the first or lost that connection.
    private void ReplaceParked(ParkedFetch parked)
    {
        if (parked.Request.Replica.Id >= 0)
        {
            int older = _parked.FindIndex(other => other.Request.Replica == parked.Request.Replica);
            if (older >= 0)
            {
                outbox.Respond(_parked[older].Token, NewFetchResponse());
                _parked.RemoveAt(older);
            }
        }

        _parked.Add(parked);
    }
}
