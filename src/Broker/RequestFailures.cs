using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker;

/// <summary>Turns the result of a failed request between nodes into the cause of a health condition (see
/// <see cref="ConditionBoard"/>). A result is an <see cref="ErrorCode"/>, or the status of a request without a
/// response.</summary>
internal static class RequestFailures
{
    /// <summary>The pause after a refusal that only an operator can end.</summary>
    public const int RefusedPauseMs = 2000;

    // All requests to the controller share one health code, because they usually fail for the same reason.
    private static readonly ConditionKind ToController = new(
        "controller-requests-failing", "The requests of a node to the controller fail",
        "Check the network to the controller's listener and the credentials for it, and read its server log.")
    {
        LapseMs = ConditionKind.DemandMs,
    };

    private static readonly ConditionKind[] Outages =
        [HealthCodes.NoController, HealthCodes.UnreachableNodes, FailureCodes.NodeLogin];

    /// <summary>Reports the result of a request to the active controller.</summary>
    /// <param name="work">The name of the request for an operator, such as "heartbeat".</param>
    /// <param name="patienceMs">The time for which the request must keep failing before the health condition counts.
    /// Null uses the default for this result.</param>
    public static void ReportControllerRequest(
        this ConditionBoard conditions, string work, Enum result, long? patienceMs = null)
    {
        ConditionCause? cause = result is ErrorCode.None ? null : CauseOf($"The {work} fails", result);
        conditions.Report(
            ToController, work, cause is null || patienceMs is null ? cause : cause with { PatienceMs = patienceMs });
    }

    /// <param name="statement">The start of the cause, such as "The heartbeat fails".</param>
    public static ConditionCause CauseOf(string statement, Enum result, string? message = null)
    {
        // A failed request with the status Ok has got NOT_CONTROLLER. The channel to the controller retries after that
        // error until the deadline, and then returns only the status of the last attempt.
        result = result is RpcStatus.Ok ? ErrorCode.NotController : result;
        string text = result is ErrorCode error
            ? $"{statement} with {ErrorCodes.KafkaName(error)}{(message is null ? "" : $": {message}")}"
            : $"{statement} without a response ({result})";
        return result is ErrorCode.ClusterAuthorizationFailed or ErrorCode.TopicAuthorizationFailed
            ? new(text)
            {
                Remedy = "Add this node's principal to super.users on all nodes.",
                PatienceMs = ConditionKind.RefusalMs,
            }
            : new(text) { ExplainedBy = FindingsFor(result) };
    }

    private static ConditionKind[] FindingsFor(Enum result) => result switch
    {
        not ErrorCode or ErrorCode.NetworkException or ErrorCode.NotController or ErrorCode.NotLeaderOrFollower
            or ErrorCode.UnknownLeaderEpoch or ErrorCode.FencedLeaderEpoch => Outages,
        ErrorCode.RequestTimedOut => [.. Outages, HealthCodes.UnderMinIsr],
        ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend => [HealthCodes.UnderMinIsr],
        ErrorCode.LeaderNotAvailable => [HealthCodes.Leaderless],
        ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator =>
        [
            .. Outages, HealthCodes.Leaderless, HealthCodes.UnderMinIsr, FailureCodes.CoordinatorUnloaded,
            HealthCodes.TooFewBrokers, FailureCodes.InternalTopicRefused,
        ],
        ErrorCode.KafkaStorageError =>
            [HealthCodes.OfflineDirs, HealthCodes.OfflineReplicas, HealthCodes.DiskFull, HealthCodes.DamagedLogs],
        ErrorCode.CorruptMessage => [HealthCodes.DamagedLogs],
        ErrorCode.DuplicateBrokerRegistration => [FailureCodes.RegistrationRejected],
        _ => [],
    };
}
