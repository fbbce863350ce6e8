using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Watching.Changes;

/// <summary>Makes the event of an error that a client has got, with its cause in words.</summary>
internal static class Refusals
{
    /// <param name="message">The text of the response, or a better one.</param>
    public static NodeEvent Of(NodeEvent about, ErrorCode error, string? message, RequestNotes? notes)
    {
        string name = ErrorCodes.KafkaName(error);
        string cause = Denial(error, notes) ?? (message is { Length: > 0 } ? message : ErrorCodes.KafkaMessage(error));
        return about with { Kind = EventKinds.Refusal, Error = name, Why = $"{name}: {cause.TrimEnd('.')}" };
    }

    /// <summary>Returns the type of resource on which a right is missing, or null for any other error.</summary>
    public static AclResourceType? DeniedType(ErrorCode error) => error switch
    {
        ErrorCode.TopicAuthorizationFailed => AclResourceType.Topic,
        ErrorCode.GroupAuthorizationFailed => AclResourceType.Group,
        ErrorCode.TransactionalIdAuthorizationFailed => AclResourceType.TransactionalId,
        ErrorCode.ClusterAuthorizationFailed => AclResourceType.Cluster,
        _ => null,
    };

    private static string? Denial(ErrorCode error, RequestNotes? notes) =>
        DeniedType(error) is { } type && notes is not null && notes.Denied.TryGetValue(type, out AclOperation operation)
            ? $"The user lacks {EventText.NameOf(operation)} on the "
                + EventText.NameOf(type).Replace('_', ' ').ToLowerInvariant()
            : null;
}
