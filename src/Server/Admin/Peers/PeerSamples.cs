using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Collects the samples of the other nodes, so that the health covers their disks and logs.</summary>
internal sealed class PeerSamples(KafkaNode node, TimeProvider time)
{
    /// <summary>The question that makes a node check whether it would start again, before it takes its sample.
    /// </summary>
    public const byte CheckNextStart = 1;

    private readonly NodeCalls _calls = new(node, time);
    private volatile int[] _silent = [];

    /// <summary>The running nodes that sent no sample at the last collection.</summary>
    public IReadOnlyList<int> Silent => _silent;

    /// <summary>Returns the samples, and the running nodes that should have sent one but did not.</summary>
    /// <returns>Also the nodes that have responded without a sample, as Apache Kafka does.</returns>
    public async Task<(NodeSample[] Samples, int[] Silent, int[] Foreign)> CollectAsync(
        Reachability reach, bool checksNextStart)
    {
        (NodeSample? Sample, int? Silent, int? Foreign)[] results = await Task.WhenAll(
            from id in _calls.Nodes
            where id != reach.Self && !reach.IsUnreachable(id)
            select AskAsync(id, node.Image.Cluster.Broker(id), isExpected: reach.Outage is null, checksNextStart));
        int[] silent = [.. results.Select(one => one.Silent).OfType<int>()];
        _silent = silent;
        return (
            [.. results.Select(one => one.Sample).OfType<NodeSample>()], silent,
            [.. results.Select(one => one.Foreign).OfType<int>()]);
    }

    private async Task<(NodeSample? Sample, int? Silent, int? Foreign)> AskAsync(
        int id, BrokerRegistration? broker, bool isExpected, bool checksNextStart)
    {
        // If this node is a dedicated controller, it does not count a missing sample of a broker as a failure. It does
        // not probe brokers, and may have no credentials for them.
        isExpected &= broker is null || (node.Config.IsBroker && !broker.IsFenced);
        TimeSpan patience = isExpected ? NodeCalls.Patience : NodeCalls.ShortPatience;
        byte[] question = checksNextStart && isExpected ? [CheckNextStart] : [];
        (bool hasResponded, NodeSample? sample) = await _calls.AskAsync(
            id, "health", OwnMessages.NodeSample, question, AdminJson.Default.NodeSample, patience);
        if (!hasResponded)
        {
            return (null, isExpected ? id : null, null);
        }

        return (sample, null, sample is null && isExpected ? id : null);
    }
}
