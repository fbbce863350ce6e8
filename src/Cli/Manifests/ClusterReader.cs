using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Reads the sections of a manifest from a cluster, with Kafka's requests only.</summary>
internal sealed class ClusterReader(KafkaAdmin admin, CancellationToken cancellation)
{
    /// <summary>True for a key that a running reassignment sets and removes.</summary>
    public static bool IsThrottle(string key) =>
        key is ReassignmentThrottle.LeaderReplicas or ReassignmentThrottle.FollowerReplicas;

    /// <summary>Reads the parts of the cluster that a file describes.</summary>
    /// <exception cref="KafkaException">A part cannot be read. The message names its line.</exception>
    public async Task<Manifest> ReadAsync(Manifest file)
    {
        var places = (file.Topics?.Entries ?? []).ToDictionary(topic => topic.Name, topic => topic.Place);
        Section<TopicEntry> topics = await TopicsAsync(places.Keys, (name, failure) =>
            throw new KafkaException(failure.Error, $"{places[name]}: topic '{name}': {failure.Text}"));
        return new(
            topics, await ReadAsync(file.Acls, "ACLs", AclsAsync), await ReadAsync(file.Quotas, "quotas", QuotasAsync));
    }

    public async Task<IEnumerable<string>> TopicNamesAsync() =>
        (await admin.Topics.ListAsync(includeInternal: false, cancellation)).Select(topic => topic.Name)
            .Where(name => !InternalTopics.Contains(name));

    /// <summary>Returns those of the topics that exist and can be read.</summary>
    public async Task<Section<TopicEntry>> TopicsAsync(IEnumerable<string> names, Action<string, Outcome> onFailure)
    {
        var views = await admin.Topics.DescribeAsync(names, cancellation);
        var configs = await admin.Configs.DescribeAsync(
            views.Where(one => one.Value.IsOk).Select(one => ConfigResource.Topic(one.Key)), new ConfigDetail(),
            cancellation);
        Dictionary<TopicPartition, Reassignment> moves = configs.Count > 0 ? await MovesAsync() : [];
        List<TopicEntry> topics = [];
        foreach ((string name, Outcome<TopicView> view) in views)
        {
            Outcome result = view.IsOk ? configs[ConfigResource.Topic(name)] : view;
            if (result.IsOk)
            {
                topics.Add(EntryOf(view.Value, configs[ConfigResource.Topic(name)].Value, moves));
            }
            else if (result.Error != ErrorCode.UnknownTopicOrPartition)
            {
                onFailure(name, result);
            }
        }

        return new(topics);
    }

    public async Task<TopicCopies> CopiesAsync(IEnumerable<string> topics) =>
        new(await admin.Topics.MetadataAsync(topics, withRights: false, cancellation));

    public async Task<Section<AclEntry>> AclsAsync() =>
        new([.. (await admin.Acls.DescribeAsync(new(), cancellation)).Select(acl => new AclEntry(acl))]);

    public async Task<Section<QuotaEntry>> QuotasAsync() => new(
    [
        .. from entity in await admin.Quotas.DescribeAsync(cancellation: cancellation)
           from limit in entity.Value
           select new QuotaEntry(entity.Key, limit.Key, limit.Value),
    ]);

    private static async Task<Section<T>?> ReadAsync<T>(Section<T>? wanted, string name, Func<Task<Section<T>>> read)
    {
        try
        {
            return wanted is null ? null : await read();
        }
        catch (KafkaException error) when (error.Code == ErrorCode.SecurityDisabled && wanted!.Entries.Count == 0)
        {
            return null;
        }
        catch (KafkaException error)
        {
            throw new KafkaException(error.Code, $"{wanted!.Place}: the {name} cannot be read: {error.Message}");
        }
    }

    private static TopicEntry EntryOf(
        TopicView topic, IReadOnlyList<ConfigEntry> configs, Dictionary<TopicPartition, Reassignment> moves)
    {
        // During a reassignment, a partition lists both its old and its new replicas. Count only those that will stay.
        IEnumerable<int> factors = topic.Partitions.Select(one =>
            moves.TryGetValue(new(topic.Name, one.Index), out Reassignment? move)
                ? move.Replicas.Count - move.Removing.Count
                : one.Replicas.Count);
        IEnumerable<Setting> own =
            from config in configs
            where (ConfigSource)config.Source == ConfigSource.DynamicTopic && config.Value is not null
                && !IsThrottle(config.Name) && config.Name != TopicConfigs.LiftedRetention
            select new Setting(config.Name, config.Value!);
        return new(topic.Name, topic.Partitions.Count, factors.Distinct().ToArray() is [int n] ? n : null, [.. own])
        {
            LiftedRetention = configs.FirstOrDefault(config => config.Name == TopicConfigs.LiftedRetention)?.Value,
        };
    }

    private async Task<Dictionary<TopicPartition, Reassignment>> MovesAsync()
    {
        try
        {
            return new(await admin.Partitions.ListReassignmentsAsync(cancellation: cancellation));
        }
        catch (KafkaException error) when (
            error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.UnsupportedVersion)
        {
            return []; // the owner of some topics needs no right on the cluster
        }
    }
}
