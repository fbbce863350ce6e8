using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Finds the topics of a backup's cluster that a mirror writes, and how far each lags behind its original. Any
/// broker knows which topics these are, but only the leaders know the lag, so they are asked in a second step.
/// </summary>
internal static class OriginLookup
{
    /// <summary>Makes one attempt.</summary>
    public static async Task<Dictionary<string, CopyOriginData>> RunAsync(
        ClusterLink link, IReadOnlyCollection<TopicPartition> partitions, PartitionFailures failures,
        CancellationToken cancellation)
    {
        HashSet<TopicPartition> wanted = [.. partitions];
        IEnumerable<string> topics = partitions.Select(partition => partition.Topic).Distinct();
        using BrokerResponse any = await link.SendToAnyAsync(CopyOrigins.Request(topics), cancellation);
        var copies = ((MetadataResponse)any.Message!).Topics.FindAll(topic => CopyOrigins.Of(topic) is not null);
        var origins = copies.ToDictionary(topic => topic.Name!, _ => new List<CopyOriginData>());
        foreach (IGrouping<int, TopicPartition> led in
            from topic in copies
            from partition in topic.Partitions
            let name = new TopicPartition(topic.Name!, partition.PartitionIndex)
            where wanted.Contains(name)
            group name by partition.LeaderId)
        {
            if (led.Key < 0)
            {
                led.ToList().ForEach(partition => failures.Add(partition, PartitionFailures.NoLeader(partition)));
                continue;
            }

            Dictionary<string, int> counts = led.CountBy(partition => partition.Topic).ToDictionary();
            using BrokerResponse response = await link.SendToAsync(
                led.Key, CopyOrigins.Request(counts.Keys), cancellation);
            var found = ((MetadataResponse)response.Message!).Topics.ToLookup(topic => topic.Name, CopyOrigins.Of);
            foreach ((string topic, int count) in counts)
            {
                // A broker of Apache Kafka does not report the origin, so its partitions are left out.
                if (found[topic].FirstOrDefault() is { } origin)
                {
                    origins[topic].Add(origin.LedPartitions >= count ? origin : throw new KafkaException(
                        ErrorCode.NotLeaderOrFollower, $"the leaders of topic {topic} are changing"));
                }
            }
        }

        return origins.Where(one => one.Value.Count > 0)
            .ToDictionary(one => one.Key, one => one.Value.MaxBy(origin => origin.CompleteAgeMs)!);
    }
}
