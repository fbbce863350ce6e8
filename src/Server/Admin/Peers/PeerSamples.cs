using System.Text.Json;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Collects the samples of the other brokers over their Kafka listeners, so that the health covers their
/// disks and logs without admin endpoints.</summary>
internal sealed class PeerSamples(KafkaNode node, PeerCalls endpoints, TimeProvider time)
{
    // Long enough for the first sample of a busy node. A lost node is not asked, and so does not cost this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // A broker that is fenced, or has no controller, may not serve its listener yet.
    private static readonly TimeSpan ShortPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the samples, and the running brokers that should have sent one but did not.</summary>
    public async Task<(NodeSample[] Samples, int[] Silent)> CollectAsync(Reachability reach)
    {
        (NodeSample? Sample, int? Silent)[] results = await Task.WhenAll(
            from broker in node.Image.Cluster.Brokers.Values
            where broker.Id != reach.Self && !reach.IsUnreachable(broker.Id)
            select AskAsync(broker, isExpected: !broker.IsFenced && reach.Outage is null));
        return (
            [.. results.Select(one => one.Sample).OfType<NodeSample>()],
            [.. results.Select(one => one.Silent).OfType<int>()]);
    }

    private async Task<(NodeSample? Sample, int? Silent)> AskAsync(BrokerRegistration broker, bool isExpected)
    {
        // A dedicated controller does not probe brokers, and may have no login for them.
        isExpected &= node.Config.IsBroker;
        using CancellationTokenSource limit = new(isExpected ? Patience : ShortPatience, time);
        Task<(bool HasResponded, NodeSample? Sample)> asking = SendAsync(broker.Id);
        await ((Task)asking).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asking is not { IsCompletedSuccessfully: true, Result: (true, var sample) })
        {
            return (null, isExpected ? broker.Id : null);
        }

        // An older release has only the route. Apache Kafka has neither.
        sample ??= await endpoints.TryGetAsync(
            broker.Id, "/v1/node", AdminJson.Default.NodeSample, cancellation: limit.Token);
        return (sample, null);
    }

    private async Task<(bool HasResponded, NodeSample? Sample)> SendAsync(int broker)
    {
        if (node.Peers.ChannelTo(broker, "health") is not { } channel)
        {
            return default;
        }

        DescribeClusterRequest request = new() { UnknownTags = OwnMessages.NodeSample.ToFields([]) };
        using RpcResult result = await channel.SendAsync(request, short.MaxValue, Patience);
        if (result.Response is not DescribeClusterResponse { ErrorCode: ErrorCode.None } response)
        {
            return default;
        }

        return OwnMessages.NodeSample.Response.Read(response.UnknownTags) is { } json
            ? (true, JsonSerializer.Deserialize(json, AdminJson.Default.NodeSample))
            : (true, null);
    }
}
