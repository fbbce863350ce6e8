using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Reads the input of a <see cref="RetentionChange"/> with the rights of an HTTP caller.</summary>
internal sealed class RetentionCalls(KafkaGateway kafka, ConfigCalls configs, OffsetCalls offsets, AdminCaller caller)
    : IRetentionCluster
{
    public Task<IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>>> ListReplicasAsync(string? topic) =>
        Task.FromResult<IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>>>((
            from one in caller.VisibleTopics(kafka.Image)
            where (topic ?? one.Name) == one.Name
            from partition in one.Partitions
            select (new TopicPartition(one.Name, partition.Key), (IReadOnlyList<int>)partition.Value.Replicas))
            .ToDictionary());

    public async Task<IReadOnlyDictionary<string, IReadOnlyList<ConfigEntry>>> DescribeConfigsAsync(
        ConfigResourceType type, IReadOnlyCollection<string> names, IReadOnlyCollection<string>? keys)
    {
        // Ask only for the topics that the caller may describe, because one denied topic would fail the request for
        // all. Ask for brokers one by one, because only a broker itself can describe its configs.
        IEnumerable<string[]> batches = type == ConfigResourceType.Topic
            ? names.Where(name => caller.Allows(
                Quorum.Acls.AclOperation.DescribeConfigs, Quorum.Acls.AclResourceType.Topic, name)).Chunk(500)
            : names.Chunk(1);
        var described = await EachAsync(
            batches, batch => configs.DescribeAsync((Quorum.Metadata.ConfigResourceType)type, batch, keys?.ToArray()));
        return described.ToDictionary(
            one => one.Name, IReadOnlyList<ConfigEntry> (one) => [.. one.Configs.Select(EntryOf)]);
    }

    public async Task<TopicCopies?> FindCopiesAsync(IEnumerable<string> topics) => (await EachAsync(
        [CopyOrigins.Request(topics)],
        request => kafka.CallAnyAsync(request, IReadOnlyList<TopicCopies> (MetadataResponse found) => [new(found)])))
        .FirstOrDefault();

    public async Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> specs)
    {
        Dictionary<TopicPartition, long> found = [];
        foreach (var same in specs.GroupBy(one => one.Value.Timestamp, one => (one.Key.Topic, one.Key.Partition)))
        {
            foreach (((string topic, int partition), long offset) in await offsets.ListAsync(same, same.Key))
            {
                found[new TopicPartition(topic, partition)] = offset;
            }
        }

        return found;
    }

    public async Task<IReadOnlyDictionary<TopicPartition, long>> ListSizesAsync(
        IReadOnlyCollection<TopicPartition> partitions)
    {
        DescribeLogDirsRequest request = new()
        {
            Topics = [.. partitions.GroupBy(one => one.Topic, one => one.Partition)
                .Where(topic => caller.MaySeeSizeOf(topic.Key))
                .Select(topic => new DescribeLogDirsRequest.DescribableLogDirTopic
                {
                    Topic = topic.Key,
                    Partitions = [.. topic],
                })],
        };
        using IDisposable scope = AdminCaller.AsNode(); // DescribeLogDirs needs a right on the cluster
        var sizes = await EachAsync(kafka.AliveBrokers, broker => kafka.CallAsync(
            broker, request, IReadOnlyList<(TopicPartition Key, long Bytes)> (DescribeLogDirsResponse response) =>
            [
                .. from topic in response.Results.SelectMany(directory => directory.Topics)
                   from partition in topic.Partitions
                   select (new TopicPartition(topic.Name, partition.PartitionIndex), partition.PartitionSize),
            ]));
        return sizes.GroupBy(one => one.Key, one => one.Bytes).ToDictionary(one => one.Key, one => one.Max());
    }

    public async Task<IReadOnlyDictionary<TopicPartition, TierSizes>> ListTiersAsync(string? topic) =>
        await TierCalls.DescribeAsync(kafka, caller, topic);

    private static ConfigEntry EntryOf(DescribedConfig config) =>
        new(config.Name, config.Value, (sbyte)config.Source, config.IsReadOnly, config.IsSensitive)
        {
            Synonyms = [.. config.Synonyms.Select(one => new ConfigSynonym(one.Name, one.Value, (sbyte)one.Source))],
        };

    private static async Task<List<T>> EachAsync<TPart, T>(
        IEnumerable<TPart> parts, Func<TPart, Task<IReadOnlyList<T>>> call)
    {
        List<T> results = [];
        foreach (TPart part in parts)
        {
            try
            {
                results.AddRange(await call(part));
            }
            catch (AdminHttpException)
            {
                // The estimate reports the missing part as unknown.
            }
        }

        return results;
    }
}
