using System.Runtime.InteropServices;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Tiering;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Samples the size and traffic of each topic on this node. Not thread-safe.</summary>
internal sealed class TopicSampler(KafkaNode node, TimeProvider time)
{
    private readonly RateWindow<TopicTraffic, (long Records, long In, long Out)> _window =
        new(TimeSpan.FromSeconds(9), time);

    public TopicUsage[] Take()
    {
        Dictionary<string, (long Size, long Disk, long Records)> sizes = [];
        foreach (Partition partition in node.Replicas?.Partitions ?? [])
        {
            ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(sizes, partition.TopicPartition.Topic, out _);
            sum.Disk += partition.Log.SizeBytes;
            if (partition.View.IsLeader)
            {
                sum.Size += partition.Log.SizeBytes;
                sum.Records += Math.Max(0, partition.HighWatermark - partition.Log.LogStartOffset);
            }
        }

        var counters = (node.Replicas?.Traffic ?? []).Where(one => one.BytesIn + one.BytesOut > 0)
            .ToDictionary(one => one, one => (Records: one.MessagesIn, In: one.BytesIn, Out: one.BytesOut));
        _window.Add(counters);
        Dictionary<string, (double Records, double In, double Out)> rates = [];
        foreach ((TopicTraffic traffic, var now) in counters)
        {
            if (_window.Baseline(traffic, (0, 0, 0)) is var (before, seconds))
            {
                rates[traffic.Topic] = (
                    (now.Records - before.Records) / seconds, (now.In - before.In) / seconds,
                    (now.Out - before.Out) / seconds);
            }
        }

        var damaged = (node.Replicas?.Partitions ?? []).Where(one => one.Log.Damage.Count > 0)
            .ToLookup(one => one.TopicPartition.Topic);
        var tiers = (node.TierStats()?.Partitions() ?? []).ToLookup(one => one.Partition.Topic);
        return
        [
            .. from topic in sizes
               let rate = rates.GetValueOrDefault(topic.Key)
               let led = tiers.Contains(topic.Key) ? tiers[topic.Key] : null
               select new TopicUsage(
                   topic.Key, topic.Value.Size, topic.Value.Disk, topic.Value.Records, rate.Records, rate.In, rate.Out,
                   led?.Sum(one => one.RemoteBytes), led?.Sum(one => one.CopyLagBytes), damaged[topic.Key].Count()),
        ];
    }
}
