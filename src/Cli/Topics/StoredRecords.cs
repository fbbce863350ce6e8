using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

/// <summary>Reads the configs, offsets and sizes of partitions. Items that fail are left out.</summary>
internal sealed class StoredRecords(KafkaAdmin admin, CancellationToken cancellation) : IRetentionCluster
{
    public async Task<IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>>> ListReplicasAsync(string? topic)
    {
        IEnumerable<TopicView> topics = topic is null
            ? await admin.Topics.ListAsync(includeInternal: true, cancellation)
            : Successes(await admin.Topics.DescribeAsync([topic], cancellation)).Values;
        return topics.SelectMany(one => one.Partitions.Select(
            partition => (new TopicPartition(one.Name, partition.Index), partition.Replicas))).ToDictionary();
    }

    public async Task<IReadOnlyDictionary<string, IReadOnlyList<ConfigEntry>>> DescribeConfigsAsync(
        ConfigResourceType type, IReadOnlyCollection<string> names, IReadOnlyCollection<string> keys)
    {
        IEnumerable<ConfigResource> resources = names.Select(name => new ConfigResource(type, name));
        if (type == ConfigResourceType.Broker)
        {
            resources = resources.Intersect((await LiveBrokersAsync()).Select(ConfigResource.Broker));
        }

        ConfigDetail detail = new() { Keys = keys, Synonyms = true };
        return Successes(await admin.Configs.DescribeAsync(resources, detail, cancellation))
            .ToDictionary(pair => pair.Key.Name, pair => pair.Value);
    }

    public async Task<TopicCopies?> FindCopiesAsync(IEnumerable<string> topics)
    {
        try
        {
            return new(await admin.Topics.MetadataAsync(topics, withRights: false, cancellation));
        }
        catch (KafkaException)
        {
            return null;
        }
    }

    public async Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> specs)
    {
        var led = specs.ExceptBy(
            await TopicLookup.LeaderlessAsync(admin, [.. specs.Keys], cancellation), pair => pair.Key).ToDictionary();
        return Successes(await admin.Logs.ListOffsetsAsync(led, readCommitted: false, cancellation))
            .ToDictionary(pair => pair.Key, pair => pair.Value.Offset);
    }

    /// <summary>Returns the size of each partition's largest replica.</summary>
    public async Task<IReadOnlyDictionary<TopicPartition, long>> ListSizesAsync(
        IReadOnlyCollection<TopicPartition> partitions)
    {
        HashSet<TopicPartition> wanted = [.. partitions];
        return Successes(await admin.Logs.DescribeDirsAsync(await LiveBrokersAsync(), cancellation)).Values
            .SelectMany(dirs => dirs).SelectMany(dir => dir.Replicas).Where(one => wanted.Contains(one.Partition))
            .GroupBy(one => one.Partition).ToDictionary(same => same.Key, same => same.Max(one => one.SizeBytes));
    }

    public async Task<IReadOnlyDictionary<TopicPartition, TierSizes>> ListTiersAsync(string? topic) =>
        TierReports.Merge((await admin.Logs.DescribeTiersAsync(await LiveBrokersAsync(), topic, cancellation)).Values
            .Where(led => led.IsOk).SelectMany(led => led.Value));

    private static Dictionary<TKey, TValue> Successes<TKey, TValue>(IReadOnlyDictionary<TKey, Outcome<TValue>> results)
        where TKey : notnull =>
        results.Where(pair => pair.Value.IsOk).ToDictionary(pair => pair.Key, pair => pair.Value.Value);

    private async Task<IEnumerable<int>> LiveBrokersAsync()
    {
        try
        {
            return (await admin.Cluster.DescribeAsync(includeFenced: false, cancellation)).Brokers.Select(
                broker => broker.Id);
        }
        catch (KafkaException)
        {
            return [];
        }
    }
}
