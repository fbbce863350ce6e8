using KRaftSharp.Quorum.Raft.Driver.Context;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Keeps two connections to each peer, so that a parked Fetch cannot delay a Vote.</summary>
internal sealed class PeerChannels(DriverContext context) : IDisposable
{
    private readonly OutgoingRequests _requests = new(context.Options);
    private readonly Dictionary<(int Peer, bool IsFetch), (IRpcChannel? Last, IRpcChannel? Before)> _channels = [];

    /// <param name="endpoint">The peer's address. If it differs from the last one, the channel to the last address
    /// stays open too, because a voter that moves is called at both.</param>
    /// <param name="completion">Called once, on any thread.</param>
    public void Send(int to, PeerEndpoint endpoint, RaftRequest request, Introduction own, Action<RpcResult> completion)
    {
        bool isFetch = request is RaftRequest.Fetch or RaftRequest.FetchSnapshot;
        IRpcChannel channel = ChannelTo(to, endpoint, isFetch);
        channel.Send(
            (own with { LastChecksum = (request as RaftRequest.Fetch)?.LastChecksum })
                .AddTo(_requests.ToMessage(to, request)),
            OutgoingRequests.MaxVersion(request),
            TimeSpan.FromMilliseconds(context.Options.RequestTimeoutMs),
            MayBeSeveralNodes(endpoint) ? Disconnecting(channel, completion) : completion);
    }

    public void Dispose()
    {
        foreach ((IRpcChannel? last, IRpcChannel? before) in _channels.Values)
        {
            last?.Dispose();
            before?.Dispose();
        }
    }

    private IRpcChannel ChannelTo(int peer, PeerEndpoint endpoint, bool isFetch)
    {
        (IRpcChannel? last, IRpcChannel? other) = _channels.GetValueOrDefault((peer, isFetch));
        if (last is not null && last.Target == endpoint)
        {
            return last;
        }

        if (other is null || other.Target != endpoint)
        {
            other?.Dispose();
            other = context.Transport.Open(endpoint, isFetch ? "raft-fetch" : "raft");
        }

        _channels[(peer, isFetch)] = (other, last);
        return other;
    }

    private static bool MayBeSeveralNodes(PeerEndpoint endpoint) =>
        endpoint.NodeId < 0 && Uri.CheckHostName(endpoint.Host) is not (UriHostNameType.IPv4 or UriHostNameType.IPv6);

    // Closes the connection after each response, because the host name of a bootstrap server can stand for several
    // nodes. The replica asks that server again only if the response has led to no leader, and the next connection then
    // goes to the name's next address. Without a response, the connection is already closed or is still being set up.
    private static Action<RpcResult> Disconnecting(IRpcChannel channel, Action<RpcResult> completion) => result =>
    {
        if (result.Status == RpcStatus.Ok)
        {
            channel.Disconnect();
        }

        completion(result);
    };
}
