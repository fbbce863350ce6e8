using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Offsets;

/// <summary>A group's committed offset for one partition.</summary>
/// <param name="LeaderEpoch">-1 if the client sent none.</param>
/// <param name="ExpireTimestampMs">Set by old clients with a retention of their own; -1 otherwise.</param>
/// <param name="IsOfConsumer">True if it is known that a consumer made the commit.</param>
/// <param name="TopicId">Zero if the client sent none.</param>
/// <param name="LogOffset">The offset of the record in the coordinator's log.</param>
internal sealed record CommittedOffset(
    long Offset, int LeaderEpoch, string Metadata, long TimestampMs, long ExpireTimestampMs, bool IsOfConsumer,
    Uuid TopicId, long LogOffset)
{
    /// <summary>The consumption up to this offset, for the rate that operators see. It is not stored in the log, and no
    /// decision depends on it.</summary>
    public OffsetProgress Progress { get; set; } = new(0, TimestampMs);

    /// <summary>True if a mirror has copied the offset from its source cluster, and false if a client of this cluster
    /// has committed it.</summary>
    public bool IsCopy { get; init; }

    public OffsetActivity Activity => new(TimestampMs, Progress.MovedMs, Progress.Consumed);

    /// <summary>True if the topic ids match or either is unknown.</summary>
    public bool IsOf(Uuid topicId) => TopicId == default || topicId == default || TopicId == topicId;
}
