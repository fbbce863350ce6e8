using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Keeps two connections to each peer, so that a parked Fetch cannot delay a Vote.</summary>
internal sealed class PeerChannels(DriverContext context) : IDisposable
{
    private readonly OutgoingRequests _requests = new(context.Options);
    private readonly Dictionary<int, IRpcChannel> _control = [];
    private readonly Dictionary<int, IRpcChannel> _fetch = [];

    /// <param name="endpoint">The peer's current endpoint. A change reopens the channel.</param>
    /// <param name="completion">Called once, on any thread.</param>
    public void Send(int to, PeerEndpoint endpoint, RaftRequest request, Introduction own, Action<RpcResult> completion)
    {
        bool isFetch = request is RaftRequest.Fetch or RaftRequest.FetchSnapshot;
        Dictionary<int, IRpcChannel> channels = isFetch ? _fetch : _control;
        if (!channels.TryGetValue(to, out IRpcChannel? channel) || channel.Target != endpoint)
        {
            channel?.Dispose();
            channel = context.Transport.Open(endpoint, isFetch ? "raft-fetch" : "raft");
            channels[to] = channel;
        }

        channel.Send(
            (own with { LastChecksum = (request as RaftRequest.Fetch)?.LastChecksum })
                .AddTo(_requests.ToMessage(to, request)),
            OutgoingRequests.MaxVersion(request),
            TimeSpan.FromMilliseconds(context.Options.RequestTimeoutMs),
            MayBeSeveralNodes(endpoint) ? Disconnecting(channel, completion) : completion);
    }

    public void Dispose()
    {
        foreach (IRpcChannel channel in _control.Values.Concat(_fetch.Values))
        {
            channel.Dispose();
        }
    }

    private static bool MayBeSeveralNodes(PeerEndpoint endpoint) =>
        endpoint.NodeId < 0 && Uri.CheckHostName(endpoint.Host) is not (UriHostNameType.IPv4 or UriHostNameType.IPv6);

    // A bootstrap server is asked again only if its response led to no leader. The next connection then goes to the
    // name's next address. Without a response, the connection is already closed or is still being set up.
    private static Action<RpcResult> Disconnecting(IRpcChannel channel, Action<RpcResult> completion) => result =>
    {
        if (result.Status == RpcStatus.Ok)
        {
            channel.Disconnect();
        }

        completion(result);
    };
}
