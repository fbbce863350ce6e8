using KRaftSharp.Broker.Node;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Context;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>This node's Raft metrics.</summary>
internal sealed class QuorumMetrics(KafkaNode node) : IMetricsSource
{
    private const string Prefix = "kafka_server_raftmetrics_";
    private const string Channel = "kafka_server_raftchannelmetrics_";

    public void Write(MetricsSink sink)
    {
        LeaderAndEpoch leader = node.Quorum.Leader;
        string state = leader.LeaderId switch
        {
            null => "unattached",
            int id when id == node.Config.NodeId => "leader",
            _ => node.Quorum.Voters.Contains(node.Config.NodeId) ? "follower" : "observer",
        };
        RaftStats stats = node.RaftStats;
        sink.Begin(Prefix + "current_state", "gauge", "1 for the state of this node.", "state", "current_state")
            .Add(1, state, state == "observer" ? state : stats.Role);
        sink.Gauge(Prefix + "current_vote", "The node voted for in this epoch, or -1.", stats.Vote);
        sink.Gauge(Prefix + "current_leader", "The leader's id; -1 while none is known.", leader.LeaderId ?? -1);
        sink.Gauge(Prefix + "current_epoch", "The epoch of the quorum.", leader.Epoch);
        sink.Gauge(Prefix + "high_watermark", "The metadata log's high watermark.", node.Quorum.HighWatermark);
        sink.Gauge(Prefix + "log_end_offset", "The offset after the last record of the metadata log.",
            node.Quorum.LogEndOffset);
        Latency(sink, "commit_latency", "from the leader's append to the commit", stats.CommitLatency);
        Latency(sink, "election_latency", "from the start of an election until a leader is known",
            stats.ElectionLatency);
        sink.Gauge(Prefix + "append_records_rate", "Records per second that this node appends as the leader.",
            stats.Appends.PerSecond);
        sink.Gauge(Prefix + "applied_offset", "The offset up to which this node has applied the metadata.",
            node.Image.Provenance.EndOffset);
        sink.Gauge(Prefix + "fetch_records_rate", "Records per second that this node fetches from the leader.",
            stats.Fetches.PerSecond);
        CountingTransport traffic = node.RaftTraffic;
        sink.Counter(Channel + "request_total", "Raft requests sent.", traffic.Requests);
        sink.Counter(Channel + "response_total", "Raft responses received.", traffic.Responses);
        sink.Counter(Channel + "outgoing_byte_total", "Body bytes of the Raft requests sent.", traffic.BytesOut);
        sink.Counter(Channel + "incoming_byte_total", "Body bytes of the Raft responses received.", traffic.BytesIn);
    }

    /// <summary>Writes the average and maximum. Both are NaN without a sample in the last minute, as in
    /// Kafka.</summary>
    private static void Latency(MetricsSink sink, string name, string what, RecentStat stat)
    {
        sink.Gauge($"{Prefix}{name}_avg", $"Average milliseconds {what}, over the last minute.", stat.Average);
        sink.Gauge($"{Prefix}{name}_max", $"Maximum milliseconds {what}, over the last minute.", stat.Max);
    }
}
