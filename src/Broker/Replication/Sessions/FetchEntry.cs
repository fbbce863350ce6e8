using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Sessions;

/// <summary>One partition of a fetch. A fetch session keeps its entries between requests.</summary>
internal sealed class FetchEntry(FetchKey key, ChangedPartitions changes) : PartitionWatch(changes)
{
    /// <summary>The value in <c>Sent</c> for an offset that the client has not received, or may have ignored.</summary>
    public const long NotSent = -1;

    public FetchKey Key => key;

    public long FetchOffset { get; private set; }

    public int MaxBytes { get; private set; }

    public int CurrentLeaderEpoch { get; private set; }

    public int LastFetchedEpoch { get; private set; }

    public long LogStartOffset { get; private set; }

    /// <summary>The replica on this broker, or null with a <see cref="LookupError"/>.</summary>
    public Partition? Partition { get; set; }

    public ErrorCode LookupError { get; set; }

    /// <summary>The name of the topic, once it was found. A topic id that is deleted afterwards gets another error
    /// than one that never existed.</summary>
    public string? KnownName { get; set; }

    public bool IsUnknownOrOffline => LookupError is not (ErrorCode.None or ErrorCode.NotLeaderOrFollower);

    /// <summary>The position in the session's rotation, from 1 on. The lowest is read first.</summary>
    public long ReadOrder { get; set; }

    /// <summary>The fetch offset of the last read that had records; the maximum before the first.</summary>
    public long LastReadOffset { get; set; } = long.MaxValue;

    /// <summary>The offsets in the last response. An incremental response omits a partition without records or errors
    /// as long as these offsets are unchanged.</summary>
    public (long HighWatermark, long LogStartOffset) Sent { get; set; } = (NotSent, NotSent);

    /// <summary>The view in which the last read found nothing to send.</summary>
    public ReplicaView? IdleView { get; set; }

    /// <summary>The result of that read, which each full response repeats. Responses share it, so it never changes.
    /// </summary>
    public FetchResponse.PartitionData? IdleResult { get; set; }

    /// <summary>True if the partition has not changed since that read.</summary>
    public bool IsIdle => Partition is { Log: var log } partition && ReferenceEquals(partition.View, IdleView)
        && log.LogEndOffset == FetchOffset && (log.HighWatermark, log.LogStartOffset) == Sent && !log.IsOffline;

    /// <summary>True while the entry is among the active entries of its session.</summary>
    public bool IsActive { get; set; }

    /// <summary>True once the session has dropped this entry, which may still be among its changes.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>The view and the time at which the follower's offset was last reported to the partition.</summary>
    public (ReplicaView? View, long TimeMs) LastReport { get; set; }

    public bool HasValuesOf(FetchRequest.FetchPartition requested) =>
        FetchOffset == requested.FetchOffset && MaxBytes == requested.PartitionMaxBytes
        && CurrentLeaderEpoch == requested.CurrentLeaderEpoch && LastFetchedEpoch == requested.LastFetchedEpoch
        && LogStartOffset == requested.LogStartOffset;

    /// <summary>Takes the values of a request that names this partition.</summary>
    public void Update(FetchRequest.FetchPartition requested, bool isFollower)
    {
        if (isFollower && (requested.CurrentLeaderEpoch != CurrentLeaderEpoch || requested.FetchOffset == FetchOffset
            || requested.FetchOffset <= Sent.HighWatermark))
        {
            // The follower may have dropped the last response, so send it the offsets again. A follower drops a
            // response from an earlier leader epoch. It also drops responses while it swaps the logs of a move between
            // directories, and while another of its fetchers catches up.
            Sent = (NotSent, NotSent);
        }

        IdleView = null;
        LastReport = default;
        FetchOffset = requested.FetchOffset;
        MaxBytes = requested.PartitionMaxBytes;
        CurrentLeaderEpoch = requested.CurrentLeaderEpoch;
        LastFetchedEpoch = requested.LastFetchedEpoch;
        LogStartOffset = requested.LogStartOffset;
    }
}
