using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Maps the error of a failed coordinator write to the error that clients receive.</summary>
/// <remarks>A coordinator's write fails with the errors of a partition, such as NOT_ENOUGH_REPLICAS, which a group's
/// client does not expect. It gets one that makes it look for the coordinator and try again.</remarks>
internal static class AppendErrors
{
    public static ErrorCode ForClients(ErrorCode error) => error switch
    {
        ErrorCode.UnknownTopicOrPartition or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
            or ErrorCode.RequestTimedOut => ErrorCode.CoordinatorNotAvailable,
        ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError => ErrorCode.NotCoordinator,
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge or ErrorCode.InvalidFetchSize =>
            ErrorCode.UnknownServerError,
        _ => error,
    };
}
