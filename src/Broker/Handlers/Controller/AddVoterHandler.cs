using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>AddRaftVoter: rejects a node that is only a broker, and passes other requests to the quorum. The quorum
/// cannot check this itself, because a broker looks like any other observer there, although it can never
/// vote.</summary>
internal sealed class AddVoterHandler(IQuorum quorum, Func<MetadataImage> image) : IRequestHandler
{
    private readonly QuorumHandler _raft = new(quorum);

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        int id = ((AddRaftVoterRequest)request).VoterId;
        return quorum.KRaftVersion > 0 && image().Cluster.VoterRefusal(id) is { } refusal
            ? new(new AddRaftVoterResponse { ErrorCode = ErrorCode.InvalidRequest, ErrorMessage = refusal })
            : _raft.HandleAsync(context, request);
    }
}
