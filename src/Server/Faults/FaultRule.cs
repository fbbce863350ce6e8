using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Server.Faults;

/// <summary>The effect of a fault on a request.</summary>
internal enum FaultEffect
{
    /// <summary>Responds with an error, in the place where the real cause would.</summary>
    Refuse,

    /// <summary>Keeps the request waiting until the fault is healed.</summary>
    Hold,

    Delay,

    /// <summary>Closes the connection instead of executing the request.</summary>
    DropRequest,

    /// <summary>Executes the request, and closes the connection whatever the result.</summary>
    DropResponse,

    /// <summary>Executes the request, and closes the connection only after a success, because the loss of an error
    /// response would test nothing.</summary>
    LoseAcknowledgement,

    /// <summary>Loses the requests between nodes.</summary>
    CutLink,
}

/// <summary>An injected fault as the <see cref="FaultInterceptor"/> applies it: an effect, and the requests that it
/// hits. The properties from <see cref="Traffic"/> to <see cref="Node"/> select these requests, and one that is null
/// selects all.</summary>
/// <param name="Times">The number of requests after which the fault ends.</param>
internal sealed record FaultRule(FaultEffect Effect, long Times = long.MaxValue)
{
    public Traffic? Traffic { get; init; }

    public ApiKey? Api { get; init; }

    public string? Topic { get; init; }

    public int? Partition { get; init; }

    public string? Group { get; init; }

    public string? Client { get; init; }

    /// <summary>A client id that the rule never hits.</summary>
    public string? SparedClient { get; init; }

    /// <summary>The node that gets the request, or one end of a link.</summary>
    public int? Node { get; init; }

    /// <summary>The other end of a link.</summary>
    public int? Peer { get; init; }

    public ErrorCode Error { get; init; }

    public TimeSpan Delay { get; init; }

    /// <summary>True if the sender and the kind of a request fit, whatever partitions it names.</summary>
    public bool AimsAt(ClientRequest request) => Effect != FaultEffect.CutLink
        && (Api is null || Api == request.Message.Key)
        && (Traffic is null || Traffic == request.Traffic)
        && (Node is null || Node == request.NodeId)
        && (Client is null || Client == request.ClientId)
        && SparedClient != request.ClientId
        && (Group is null || Group == request.Group);

    public bool Selects(ClientRequest request) =>
        AimsAt(request) && ((Topic, Partition) is (null, null) || request.Partitions.Any(Covers));

    public bool Covers(TopicPartition partition) =>
        (Topic is null || Topic == partition.Topic) && (Partition is null || Partition == partition.Partition);

    public bool Cuts(int one, int other) => Effect == FaultEffect.CutLink && one != other
        && ((Node == one && (Peer ?? other) == other) || (Node == other && (Peer ?? one) == one));
}
