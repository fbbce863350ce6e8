using KRaftSharp.Log;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>The replica's knowledge of its own log: the durable end, the high watermark and the voters.</summary>
internal sealed class RaftLogState(ReplicaKey self, IRaftLogView view, long highWatermark, RaftOutbox outbox)
{
    private long _flushedEnd = view.EndOffset;
    private long? _votersOffset = view.Voters.Offset;

    public IRaftLogView View { get; } = view;

    /// <summary>The newest voter set of the log at the start of this step.</summary>
    public VoterSet Voters { get; private set; } = view.Voters.Current;

    public long HighWatermark { get; private set; } = highWatermark;

    /// <summary>True while the driver has an append or a truncation to carry out.</summary>
    public bool IsBusy { get; set; }

    public long EndOffset => View.EndOffset;

    /// <summary>True if nothing ever depends on this log surviving a power loss, as on a node that is only a
    /// broker.</summary>
    public bool IsOnlyACopy { get; init; }

    public long DurableEnd => IsOnlyACopy && !IsVoter ? EndOffset : Math.Min(_flushedEnd, EndOffset);

    public bool IsVoter => Voters.IsVoter(self);

    public LogPoint End => new(View.LastEpoch, EndOffset);

    public short KRaftVersion => View.Voters.KRaftVersion;

    /// <summary>True for a voter, and for a replica whose removal is not committed yet. That replica may hold the only
    /// copy of the new voter set, so the others may need it as leader (Ongaro's thesis, 4.2.2).</summary>
    public bool CanLead => IsVoter || (View.Voters.Offset is { } left && left >= HighWatermark
        && View.Voters.At(left).Voters?.IsVoter(self) == true);

    /// <summary>The offset that the quorum had reached when this process first met a leader.</summary>
    public long? JoinedAtOffset { get; set; }

    /// <summary>True if this replica was removed from the voters while this process ran.</summary>
    public bool WasRemoved { get; private set; }

    /// <returns>True if the voters changed since the last step.</returns>
    public bool RefreshVoters()
    {
        VoterSet before = Voters;
        Voters = View.Voters.Current;
        if (!IsVoter && View.Voters.Offset is { } offset && offset > _votersOffset && offset >= JoinedAtOffset)
        {
            // One fetch can bring both the addition and the removal.
            WasRemoved |= before.IsVoter(self) || View.Voters.At(offset).Voters?.IsVoter(self) == true;
        }

        _votersOffset = View.Voters.Offset;
        return !ReferenceEquals(before, Voters);
    }

    public void OnFlushed(long endOffset) => _flushedEnd = Math.Max(_flushedEnd, endOffset);

    public void Commit(long highWatermark)
    {
        if (highWatermark > HighWatermark)
        {
            Invariant.Require(
                highWatermark <= EndOffset, "committed offsets are in the log", highWatermark, EndOffset);
            HighWatermark = highWatermark;
            outbox.Add(new RaftEffect.Commit(highWatermark));
        }
    }

    /// <summary>Returns the last offset up to which this log and the leader's can match. The local high watermark
    /// would not do: it can be stale, so a cut there could drop committed records.</summary>
    public long LastMatch(LogPoint diverging)
    {
        LogPoint own = View.EndOffsetForEpoch(diverging.Epoch);
        long end = own.Epoch == diverging.Epoch ? Math.Min(own.EndOffset, diverging.EndOffset) : own.EndOffset;
        return diverging.EndOffset == 0 ? 0 : Math.Min(end, EndOffset);
    }

    public void TruncateTo(long end)
    {
        _flushedEnd = Math.Min(_flushedEnd, end);
        HighWatermark = Math.Min(HighWatermark, end);
        IsBusy = true;
        outbox.Add(new RaftEffect.Truncate(end));
    }

    public void OnSnapshotInstalled(LogPoint id)
    {
        Invariant.Require(id.EndOffset >= HighWatermark, "a snapshot covers committed offsets", id, HighWatermark);
        _flushedEnd = EndOffset;
        Commit(id.EndOffset);
    }
}
