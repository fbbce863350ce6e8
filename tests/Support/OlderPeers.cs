using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests;

/// <summary>A transport on which peers have the API versions of Kafka 3.4. Requests are lowered as on a socket.
/// </summary>
internal sealed class OlderPeers(ITransport inner, TimeProvider time) : ITransport
{
    public Func<int, bool> IsOld { get; init; } = static _ => true;

    /// <summary>Sees each request as its sender built it. Returns a response to give in place of the peer, or null.
    /// </summary>
    public Func<IApiMessage, short, IApiMessage?> Intercept { get; init; } = static (_, _) => null;

    /// <summary>Returns the request as a peer decodes it, or null if the version cannot express it.</summary>
    public static IApiMessage? Lower(IApiMessage request, short built, short version)
    {
        OutgoingCall call = new(request.Key, 0, 0, static _ => { });
        if (version < 0 || !call.TryEncode(request, built, "node") || !call.TryLower(version, "node"))
        {
            return null;
        }

        using EncodedFrame frame = call.TakeFrame();
        return RequestFrame.TryDecode(frame.ToArray().AsMemory(sizeof(int)), out _, out var body, out _, out var error)
            ? body
            : throw new InvalidDataException($"{request.Key} version {version}: {error}");
    }

    public IRpcChannel Open(PeerEndpoint target, string purpose) =>
        IsOld(target.NodeId) ? new Channel(this, inner.Open(target, purpose), time) : inner.Open(target, purpose);

    private static short Highest(ApiKey key) => key switch
    {
        > ApiKey.AllocateProducerIds => -1,
        ApiKey.Vote or ApiKey.BeginQuorumEpoch or ApiKey.EndQuorumEpoch or ApiKey.FetchSnapshot => 0,
        ApiKey.BrokerHeartbeat or ApiKey.AlterPartitionReassignments => 0,
        ApiKey.BrokerRegistration or ApiKey.WriteTxnMarkers or ApiKey.DescribeQuorum or ApiKey.UpdateFeatures => 1,
        ApiKey.AlterPartition => 2,
        ApiKey.AddPartitionsToTxn or ApiKey.ApiVersions => 3,
        ApiKey.ListOffsets => 7,
        ApiKey.Produce => 9,
        ApiKey.Fetch => 13,
        _ => short.MaxValue,
    };

    private static RpcResult AsFromKafka(RpcResult result)
    {
        if (result.Response is ApiVersionsResponse versions)
        {
            versions.ApiKeys.ForEach(api => api.MaxVersion = Math.Min(api.MaxVersion, Highest((ApiKey)api.ApiKey)));
            versions.ApiKeys.RemoveAll(api => api.MaxVersion < 0);
        }
        else if (result.Response is VoteResponse vote)
        {
            vote.UnknownTags = null;
        }

        return result;
    }

    private sealed class Channel(OlderPeers owner, IRpcChannel inner, TimeProvider time) : IRpcChannel
    {
        public PeerEndpoint Target => inner.Target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            short built = Math.Min(maxVersion, request.HighestVersion), version = Math.Min(built, Highest(request.Key));
            IApiMessage? response = owner.Intercept(request, built);
            if (response is null && Lower(request, built, version) is { } older)
            {
                inner.Send(older, version, timeout, result => completion(AsFromKafka(result)));
                return;
            }

            RpcStatus status = response is null ? RpcStatus.UnsupportedVersion : RpcStatus.Ok;
            _ = time.CreateTimer(
                _ => completion(new RpcResult(status, response, built, null)), null, TimeSpan.FromMilliseconds(1),
                Timeout.InfiniteTimeSpan);
        }

        public void Disconnect() => inner.Disconnect();

        public void Dispose() => inner.Dispose();
    }
}
