using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The rules for the error codes in a WriteTxnMarkers response: which of them end a marker's retries, and
/// which a leader may send.</summary>
/// <remarks>The coordinator of Apache Kafka knows only a few errors. After any other one, such as NOT_COORDINATOR from
/// a partition of <c>__consumer_offsets</c> whose leader has just changed, it never sends the marker again. The
/// transaction then stays open, and its producer and all read_committed consumers of that partition wait.</remarks>
internal static class MarkerErrors
{
    /// <summary>True if the partition has its marker, or needs none because the producer cannot have written to it.
    /// </summary>
    /// <remarks>POLICY_VIOLATION comes from a closed topic, such as a mirror's copy, that has replaced the topic of the
    /// transaction. Kafka does not know this answer, but a cluster with closed topics has no nodes of Kafka.</remarks>
    public static bool IsDone(ErrorCode error) => error is ErrorCode.None or ErrorCode.PolicyViolation
        or ErrorCode.UnsupportedForMessageFormat or ErrorCode.UnsupportedVersion;

    /// <summary>True if a newer coordinator or producer has taken the transaction over.</summary>
    public static bool IsFenced(ErrorCode error) =>
        error is ErrorCode.InvalidProducerEpoch or ErrorCode.TransactionCoordinatorFenced;

    /// <summary>Returns the result of a write as every coordinator understands it. A failure that Kafka does not know
    /// becomes NOT_LEADER_OR_FOLLOWER, after which the coordinator tries again.</summary>
    public static ErrorCode ForCoordinator(ErrorCode error) =>
        IsDone(error) || IsFenced(error) || IsRetriedByKafka(error) ? error : ErrorCode.NotLeaderOrFollower;

    private static bool IsRetriedByKafka(ErrorCode error) => error is ErrorCode.UnknownTopicOrPartition
        or ErrorCode.NotLeaderOrFollower or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
        or ErrorCode.RequestTimedOut or ErrorCode.KafkaStorageError;
}
