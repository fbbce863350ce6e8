using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>Adds the remedy to the errors with which a coordinator rejects a member of the wrong type.</summary>
internal static class JoinErrors
{
    public static KafkaException Explain(ErrorCode error, string? reason) =>
        error is ErrorCode.GroupIdNotFound or ErrorCode.InconsistentGroupProtocol
            ? new(error, $"{(reason ?? ErrorCodes.Message(error)).TrimEnd('.')}. If the id belongs to a group of "
                + "another type, choose a new group id: a consumer group and a share group cannot have the same")
            : new(error, reason);
}
