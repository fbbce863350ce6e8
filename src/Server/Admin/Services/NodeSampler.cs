using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>Samples this node's rates and latencies over about one second. Not thread-safe.</summary>
internal sealed class NodeSampler(KafkaNode node, IReadOnlyList<SocketListener> listeners, TimeProvider time)
{
    // Several callers poll independently. A shorter interval would give noisy rates.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(900);

    private readonly Dictionary<(ApiKey, short), long[]> _before = [];
    private NodeSample? _taken;
    private long _at = time.GetTimestamp();
    private Totals _last;
    private TimeSpan _cpu;

    public NodeSample Take(TimeSpan? maxAge = null)
    {
        long now = time.GetTimestamp();
        if (_taken is not null && time.GetElapsedTime(_at, now) < (maxAge ?? MinInterval))
        {
            return _taken;
        }

        double seconds = Math.Max(time.GetElapsedTime(_at, now).TotalSeconds, 0.001);
        RequestStats[] requests = [.. node.RequestStats];
        Totals totals = Read(requests);
        TimeSpan cpu = Environment.CpuUsage.TotalTime;
        _taken = new NodeSample(
            node.Config.NodeId, time.GetUtcNow().ToUnixTimeMilliseconds(), (totals.BytesIn - _last.BytesIn) / seconds,
            (totals.BytesOut - _last.BytesOut) / seconds, (totals.MessagesIn - _last.MessagesIn) / seconds,
            (totals.Requests - _last.Requests) / seconds, Latency(requests, ApiKey.Produce, stats => stats.Total),
            Latency(requests, ApiKey.Fetch, stats => stats.Local),
            (cpu - _cpu).TotalSeconds / seconds, Environment.WorkingSet, node.Quorum.LogEndOffset,
            node.Image.Provenance.EndOffset, node.IsLoadingCoordinators, node.IsOperatorFenced,
            listeners.Sum(listener => listener.ConnectionCount),
            double.IsNaN(node.RaftStats.CommitLatency.Average) ? null : node.RaftStats.CommitLatency.Average,
            [.. node.Disks], listeners.Any(listener => listener.AcceptsUnsignedTokens))
        {
            MirrorFaults = MirrorHealth.FaultsOf(node.Mirrors().DescribeLocal(), time.GetUtcNow()),
            TopicFaults = InternalTopicHealth.FaultsOf(node),
            Scan = node.Scan,
            MetadataDisk = node.MetadataDisk,
        };
        (_at, _last, _cpu) = (now, totals, cpu);
        return _taken;
    }

    private Totals Read(RequestStats[] requests)
    {
        Totals totals = default;
        foreach (TopicTraffic topic in node.Replicas?.Traffic ?? [])
        {
            totals.BytesIn += topic.BytesIn;
            totals.BytesOut += topic.BytesOut;
            totals.MessagesIn += topic.MessagesIn;
        }

        totals.Requests = requests.Sum(stats => stats.Total.Count);
        return totals;
    }

    /// <summary>Returns the latency of the most used version of an API.</summary>
    private LatencyData Latency(RequestStats[] requests, ApiKey key, Func<RequestStats, LatencyHistogram> part)
    {
        LatencyData busiest = default;
        foreach (RequestStats stats in requests.Where(stats => stats.Key == key))
        {
            long[] counts = part(stats).Snapshot();
            long[]? before = _before.GetValueOrDefault((key, stats.Version));
            _before[(key, stats.Version)] = counts;
            long count = counts.Sum() - (before?.Sum() ?? 0);
            if (count > busiest.Count)
            {
                busiest = new LatencyData(
                    count, part(stats).QuantileMs(0.5, before), part(stats).QuantileMs(0.99, before));
            }
        }

        return busiest;
    }

    private struct Totals
    {
        public long BytesIn;
        public long BytesOut;
        public long MessagesIn;
        public long Requests;
    }
}
