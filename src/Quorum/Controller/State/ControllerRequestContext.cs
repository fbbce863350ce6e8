using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The context of a request to the controller.</summary>
/// <param name="Version">The API version of the request and the response.</param>
/// <param name="ConnectionId">The connection of the request. A heartbeat binds the broker's session to it.</param>
/// <param name="DeadlineMs">The monotonic time at which a request that is still queued times out, or null.</param>
public readonly record struct ControllerRequestContext(
    short Version,
    long ConnectionId,
    string? ClientId = null,
    string Principal = "User:ANONYMOUS",
    long? DeadlineMs = null)
{
    /// <summary>Returns the timeout of the request, for the APIs in which Kafka applies it.</summary>
    public static int? TimeoutMs(IApiMessage request) => request switch
    {
        CreateTopicsRequest creation => creation.TimeoutMs,
        DeleteTopicsRequest deletion => deletion.TimeoutMs,
        CreatePartitionsRequest growth => growth.TimeoutMs,
        ElectLeadersRequest { TopicPartitions: not { Count: 0 } } election => election.TimeoutMs,
        AlterPartitionReassignmentsRequest { Topics.Count: > 0 } alter => alter.TimeoutMs,
        _ => null,
    };
}
