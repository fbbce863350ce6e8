using System.Text.Json;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Collects the samples of the other nodes over their Kafka listeners, so that the health covers their
/// disks and logs without admin endpoints.</summary>
internal sealed class PeerSamples(KafkaNode node, PeerCalls endpoints, TimeProvider time)
{
    private const sbyte BrokerEndpoint = 1;
    private const sbyte ControllerEndpoint = 2;

    // Long enough for the first sample of a busy node. A lost node is not asked, and so does not cost this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // A broker that is fenced, or has no controller, may not serve its listener yet.
    private static readonly TimeSpan ShortPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the samples, and the running nodes that should have sent one but did not.</summary>
    public async Task<(NodeSample[] Samples, int[] Silent)> CollectAsync(Reachability reach)
    {
        ClusterImage cluster = node.Image.Cluster;
        (NodeSample? Sample, int? Silent)[] results = await Task.WhenAll(
            from id in cluster.Brokers.Keys.Union(node.Quorum.Voters.All.Select(voter => voter.Id))
            where id != reach.Self && !reach.IsUnreachable(id)
            select AskAsync(id, cluster.Broker(id), isExpected: reach.Outage is null));
        return (
            [.. results.Select(one => one.Sample).OfType<NodeSample>()],
            [.. results.Select(one => one.Silent).OfType<int>()]);
    }

    private async Task<(NodeSample? Sample, int? Silent)> AskAsync(int id, BrokerRegistration? broker, bool isExpected)
    {
        // A dedicated controller does not probe brokers, and may have no login for them.
        isExpected &= broker is null || (node.Config.IsBroker && !broker.IsFenced);
        using CancellationTokenSource limit = new(isExpected ? Patience : ShortPatience, time);
        Task<(bool HasResponded, NodeSample? Sample)> asking = broker is null
            ? SendAsync(node.Watch.SlowChannelTo(id), ControllerEndpoint)
            : SendAsync(node.Peers.ChannelTo(id, "health"), BrokerEndpoint);
        await ((Task)asking).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asking is not { IsCompletedSuccessfully: true, Result: (true, var sample) })
        {
            return (null, isExpected ? id : null);
        }

        // An older release has only the route. Apache Kafka has neither.
        sample ??= broker is null ? null : await endpoints.TryGetAsync(
            id, "/v1/node", AdminJson.Default.NodeSample, cancellation: limit.Token);
        return (sample, null);
    }

    private static async Task<(bool HasResponded, NodeSample? Sample)> SendAsync(IRpcChannel? channel, sbyte type)
    {
        if (channel is null)
        {
            return default;
        }

        DescribeClusterRequest request =
            new() { EndpointType = type, UnknownTags = OwnMessages.NodeSample.ToFields([]) };
        using RpcResult result = await channel.SendAsync(request, short.MaxValue, Patience);
        if (result.Response is not DescribeClusterResponse { ErrorCode: ErrorCode.None } response)
        {
            // Controllers before KIP-919 lack the request.
            return (result.Status == RpcStatus.UnsupportedVersion
                || result.Response is DescribeClusterResponse { ErrorCode: ErrorCode.UnsupportedVersion }, null);
        }

        return OwnMessages.NodeSample.Response.Read(response.UnknownTags) is { } json
            ? (true, JsonSerializer.Deserialize(json, AdminJson.Default.NodeSample))
            : (true, null);
    }
}
