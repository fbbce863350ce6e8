using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>The result of reading one partition for a fetch.</summary>
internal struct FetchResult
{
    public ErrorCode Error;
    public long HighWatermark;
    public long LastStableOffset;
    public long LogStartOffset;

    /// <summary>The point at which the follower's log diverges, or null.</summary>
    public LogPoint? Diverging;

    /// <summary>The follower that the consumer should read from. Such a result has no records.</summary>
    public int? PreferredReplica;

    /// <summary>The end of the removed tombstones and markers, for a follower that is catching up.</summary>
    public long? RemovedTo;

    public ReadOnlyMemory<byte> Records;

    /// <summary>The aborted transactions in <see cref="Records"/> for a read_committed consumer; otherwise
    /// null.</summary>
    public IReadOnlyList<AbortedTransaction>? Aborted;

    /// <summary>Owns <see cref="Records"/>; null when there are none.</summary>
    public IDisposable? Lease;

    /// <summary>True if a consumer's records are only in tiered storage, so that the result has none yet.</summary>
    public bool IsRemote;

    public static FetchResult Failed(ErrorCode error) =>
        new() { Error = error, HighWatermark = -1, LastStableOffset = -1, LogStartOffset = -1 };

    /// <summary>True if the client must act on this result, so that the fetch does not wait for records.</summary>
    public readonly bool IsUrgent => Error != ErrorCode.None || Diverging is not null || PreferredReplica is not null;

    /// <summary>True if an incremental response must include this result (KIP-227).</summary>
    public readonly bool IsNewFor(FetchEntry entry) =>
        Records.Length > 0 || IsUrgent || (HighWatermark, LogStartOffset) != entry.Sent;
}
