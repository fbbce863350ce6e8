using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Handlers.Maintenance;

/// <summary>Runs the command for mirrors that a DescribeCluster request carries.</summary>
internal sealed class MirrorCommandSource
{
    /// <summary>Takes the sender's right, the command and its request, and returns the result. A server sets it; a
    /// simulated node has none.</summary>
    public Func<MirrorAccess, byte[], RequestContext, Task<byte[]>>? Run { get; set; }

    public IRequestHandler After(IRequestHandler describeCluster) => new Handler(this, describeCluster);

    private sealed class Handler(MirrorCommandSource source, IRequestHandler describeCluster) : IRequestHandler
    {
        public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            MirrorAccess access = MirrorTag.AccessOf(request.UnknownTags);
            byte[]? command = access == MirrorAccess.None ? null : MirrorTag.CommandOf(request.UnknownTags);
            IApiMessage? response = await describeCluster.HandleAsync(context, request);
            if (command is not null && source.Run is { } run
                && response is DescribeClusterResponse { ErrorCode: ErrorCode.None } cluster)
            {
                cluster.UnknownTags = MirrorTag.Respond(await run(access, command, context));
            }

            return response;
        }
    }
}
