using KRaftSharp.Protocol;

namespace KRaftSharp.Client;

/// <summary>Decides which errors can end by themselves, beyond those that Kafka calls retriable. A missing ACL is one:
/// an operator can add it while the application waits. docs/develop/client.md has the table.</summary>
internal static class ErrorRules
{
    /// <summary>True if a consumer repeats a fetch or an offset lookup, and does not throw.</summary>
    public static bool RepeatsRead(ErrorCode error) => ErrorJudge.CanPass(error) && error != ErrorCode.CorruptMessage;

    /// <summary>True if the error can end while the application and its options stay the same.</summary>
    public static bool IsTransient(ErrorCode error) => ErrorJudge.CanPass(error)
        || error is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed
            or ErrorCode.ClusterAuthorizationFailed or ErrorCode.SaslAuthenticationFailed
            or ErrorCode.GroupMaxSizeReached or ErrorCode.UnreleasedInstanceId;
}
