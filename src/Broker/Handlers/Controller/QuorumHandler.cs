using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Handlers.Controller;

/// <summary>Passes Raft requests, such as Vote, Fetch and voter changes, to the quorum.</summary>
internal sealed class QuorumHandler(IQuorum quorum) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        TaskCompletionSource<IApiMessage?> result = new();
        quorum.Handle(request, context.Version, (response, buffer) =>
        {
            if (buffer is not null)
            {
                context.OnResponseSent(buffer);
            }

            result.SetResult(response);
        });
        return new ValueTask<IApiMessage?>(result.Task);
    }
}
