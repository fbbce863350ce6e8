using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Maps Kafka errors to an HTTP status and an <c>error_code</c>, as the Confluent REST API does.</summary>
internal static class KafkaErrorMap
{
    public static (int Status, int Code) StatusOf(ErrorCode error) => error switch
    {
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId => (404, 40403),
        ErrorCode.GroupIdNotFound or ErrorCode.UnknownMemberId or ErrorCode.TransactionalIdNotFound
            or ErrorCode.NoReassignmentInProgress or ErrorCode.ResourceNotFound => (404, 404),
        ErrorCode.SaslAuthenticationFailed => (401, 40101),
        ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed
            or ErrorCode.ClusterAuthorizationFailed or ErrorCode.TransactionalIdAuthorizationFailed
            or ErrorCode.DelegationTokenAuthorizationFailed => (403, 40301),
        ErrorCode.DelegationTokenRequestNotAllowed or ErrorCode.DelegationTokenOwnerMismatch => (403, 40301),
        ErrorCode.DelegationTokenNotFound => (404, 404),
        ErrorCode.DelegationTokenAuthDisabled => (501, 50101),
        ErrorCode.PolicyViolation => (403, 40302),
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => (413, 41301),
        ErrorCode.ThrottlingQuotaExceeded => (429, 42901),
        ErrorCode.UnsupportedVersion or ErrorCode.SecurityDisabled => (501, 50101),
        ErrorCode.RequestTimedOut => (504, 50403),
        ErrorCode.UnknownServerError or ErrorCode.KafkaStorageError or ErrorCode.CorruptMessage => (500, 50002),

        // Confluent's API has 50003 for these too. With a code of their own, a caller knows that its write may have
        // been made, as after a timeout.
        ErrorCode.NetworkException or ErrorCode.NotEnoughReplicasAfterAppend => (503, 50303),
        ErrorCode.LeaderNotAvailable or ErrorCode.NotLeaderOrFollower or ErrorCode.BrokerNotAvailable
            or ErrorCode.ReplicaNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotEnoughReplicas
            or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.NotController
            or ErrorCode.PreferredLeaderNotAvailable or ErrorCode.EligibleLeadersNotAvailable
            or ErrorCode.ConcurrentTransactions => (503, 50003),
        _ => (400, 40002),
    };
}
