using KRaftSharp.Log;

namespace KRaftSharp.Quorum.Raft;

/// <summary>The replica's read-only view of its log. It changes only between steps.</summary>
internal interface IRaftLogView
{
    /// <summary>The log start offset. Earlier records exist only in a snapshot.</summary>
    long StartOffset { get; }

    /// <summary>The offset after the last written record, which may not be durable yet.</summary>
    long EndOffset { get; }

    /// <summary>The epoch of the last batch, else of the snapshot that the log starts at, else 0.</summary>
    int LastEpoch { get; }

    /// <summary>The voter sets in the log, including uncommitted ones.</summary>
    VoterHistory Voters { get; }

    LogPoint? EarliestSnapshot { get; }

    LogPoint? LatestSnapshot { get; }

    /// <summary>The offset below which this node has seen the records committed, also before its start.</summary>
    long KnownCommitted { get; }

    /// <summary>Tests if a range has only no-op records and changes of the leader, and the log can go back to its
    /// start.</summary>
    bool IsIdle(long startOffset, long endOffset);

    /// <summary>Returns the checksum of the batch with the last record before an offset, or null if it cannot be
    /// read.</summary>
    uint? ChecksumBefore(long offset);

    /// <summary>Returns the highest epoch in the log that is at most <paramref name="epoch"/>, and its end
    /// offset.</summary>
    LogPoint EndOffsetForEpoch(int epoch);
}
