using System.Collections.Concurrent;
using KRaftSharp.Broker.ForeignLogs;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Backup.Creating;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Backup.Running;
using KRaftSharp.Server.Copying;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Backup.Clusters;

/// <summary>Any Kafka cluster as the source of a backup. It only reads.</summary>
internal sealed class ClusterSource(ClusterLink link) : IBackupSource
{
    private const int GroupWidth = 8;

    private readonly HashSet<string> _warnings = [];
    private readonly ConcurrentQueue<string> _unsaved = [];
    private readonly TopicListing _topics = new(link);

    private KafkaAdmin Admin => link.Admin;

    public async Task<string> ReadClusterIdAsync(CancellationToken cancellation) => (await link.RetryAsync(
        () => Admin.Cluster.DescribeAsync(cancellation: cancellation), cancellation)).ClusterId;

    public async Task<SourceState> ReadStateAsync(TopicPattern topics, CancellationToken cancellation)
    {
        _unsaved.Clear();
        SavedGroup[] groups = await ReadGroupsAsync(topics, cancellation);
        SavedAcl[]? acls = await IfAllowedAsync(
            "the ACLs", "DESCRIBE on the cluster",
            () => ClusterRights.ReadAclsAsync(Admin, cancellation), cancellation);
        SavedQuota[]? quotas = await IfAllowedAsync(
            "the quotas", "DESCRIBE_CONFIGS on the cluster",
            () => ClusterRights.ReadQuotasAsync(Admin, cancellation), cancellation);
        if (acls is null)
        {
            Skip("groups on which the login lacks DESCRIBE are not saved. Only with DESCRIBE on the cluster can it "
                + "see if there are any");
        }

        IReadOnlyList<TopicView> all = await _topics.ListAsync(cancellation);
        TopicView[] views = [.. all.Where(topic => topic.Partitions.Count > 0 && topics.Matches(topic.Name))];
        if (!topics.Matches(SchemasTopic.Name) && all.Any(topic => topic.Name == SchemasTopic.Name))
        {
            Skip($"the schemas are not saved: if the topics use the registry, add {SchemasTopic.Name} to --topics");
        }

        var configs = await EachAsync(
            () => Admin.Configs.DescribeAsync(views.Select(ResourceOf), new(), cancellation),
            topic => new TopicPartition(topic.Name, 0), cancellation);
        return new SourceState(
            [
                .. views.Where(topic => configs.ContainsKey(ResourceOf(topic))).Select(topic => new SourceTopic(
                    topic.Name, topic.Id, topic.Partitions.Count, topic.Partitions[0].Replicas.Count,
                    configs[ResourceOf(topic)])),
            ],
            groups, acls, quotas)
        {
            Unsaved = [.. _unsaved.Distinct().Order(StringComparer.Ordinal)],
        };

        static ConfigResource ResourceOf(TopicView topic) => ConfigResource.Topic(topic.Name);
    }

    public async Task<Dictionary<TopicPartition, long>> ReadOffsetsAsync(
        IReadOnlyCollection<TopicPartition> partitions, LogOffset kind, CancellationToken cancellation)
    {
        OffsetSpec spec = kind == LogOffset.Start ? OffsetSpec.Earliest : OffsetSpec.Latest;
        var listed = await EachAsync(
            () => Admin.Logs.ListOffsetsAsync(partitions, spec, kind == LogOffset.LastStable, cancellation),
            partition => partition, cancellation);
        return listed.ToDictionary(one => one.Key, one => one.Value.Offset);
    }

    public async Task<Dictionary<TopicPartition, long>> ReadSizesAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        ClusterDescription cluster =
            await link.RetryAsync(() => Admin.Cluster.DescribeAsync(cancellation: cancellation), cancellation);
        Dictionary<string, TopicView> topics = (await _topics.ListAsync(cancellation)).ToDictionary(one => one.Name);
        HashSet<TopicPartition> wanted = [.. partitions];
        Dictionary<TopicPartition, long> sizes = [];
        foreach ((int broker, var dirs) in await Admin.Logs.DescribeDirsAsync(
            cluster.Brokers.Select(node => node.Id), cancellation))
        {
            if (!dirs.IsOk)
            {
                WarnOnce($"the sizes on broker {broker} are not known, so its compacted topics grow in the backup: "
                    + dirs.Text);
                continue;
            }

            // The leader's replica is the one that a new copy reads.
            foreach (LogDirReplica replica in dirs.Value.SelectMany(dir => dir.Replicas))
            {
                (string topic, int index) = replica.Partition;
                if (!replica.IsFuture && wanted.Contains(replica.Partition)
                    && topics.GetValueOrDefault(topic)?.Find(index)?.LeaderId == broker)
                {
                    sizes[replica.Partition] = replica.SizeBytes;
                }
            }
        }

        return sizes;
    }

    public Task<Dictionary<TopicPartition, ListedOffset>> ReadEpochEndsAsync(
        IReadOnlyDictionary<TopicPartition, int> epochs, CancellationToken cancellation) =>
        EachAsync<TopicPartition, ListedOffset>(
            async () => (await Admin.Logs.EndOffsetsOfEpochAsync(epochs, cancellation)).ToDictionary(
                one => one.Key,
                one => ForeignLog.HidesEpochs(one.Value.Error) ? Outcome.Of(new ListedOffset(-1, -1, -1)) : one.Value),
            partition => partition, cancellation);

    public Task<Dictionary<string, CopyOriginData>> ReadOriginsAsync(
        IReadOnlyCollection<string> topics, CancellationToken cancellation) =>
        link.RetryAsync(() => OriginLookup.RunAsync(link, topics, cancellation), cancellation);

    public Task<FetchedBatches> FetchAsync(
        SourceTopic topic, int partition, long offset, CancellationToken cancellation) =>
        new BatchFetch(link, _topics, topic, partition, offset, cancellation).RunAsync();

    /// <summary>Repeats a call with several items until each has a value, or belongs to a deleted topic.</summary>
    private Task<Dictionary<TKey, TValue>> EachAsync<TKey, TValue>(
        Func<Task<IReadOnlyDictionary<TKey, Outcome<TValue>>>> call, Func<TKey, TopicPartition> partitionOf,
        CancellationToken cancellation)
        where TKey : notnull => link.RetryAsync(
            async () =>
            {
                Dictionary<TKey, TValue> values = [];
                Dictionary<string, TopicView>? topics = null;
                foreach ((TKey key, Outcome<TValue> result) in await call())
                {
                    TopicPartition partition = partitionOf(key);
                    if (ClusterLink.IsUnknownTopic(result.Error))
                    {
                        // A broker whose metadata lags gives this error too, and the point must not lack the topic.
                        topics ??= (await _topics.ListAsync(cancellation)).ToDictionary(topic => topic.Name);
                        if (topics.GetValueOrDefault(partition.Topic)?.Find(partition.Partition) is null)
                        {
                            continue;
                        }
                    }

                    ClusterLink.ThrowIfFailed(
                        key is TopicPartition ? key : $"topic {partition.Topic}", result.Error, result.Message);
                    values[key] = result.Value;
                }

                return values;
            },
            cancellation);

    /// <summary>Fails while some groups have no coordinator, because no broker would list them.</summary>
    private async Task<IReadOnlyList<GroupListing>> ListGroupsAsync(CancellationToken cancellation)
    {
        TopicView? offsets = (await _topics.ListAsync(cancellation))
            .FirstOrDefault(topic => topic.Name == TopicNames.ConsumerOffsets);
        return offsets?.Partitions.FirstOrDefault(partition => partition.LeaderId < 0) is { } offline
            ? throw new KafkaException(
                ErrorCode.CoordinatorNotAvailable,
                $"the offsets of some groups cannot be read: {offsets.Name}-{offline.Index} has no leader")
            : await Admin.Groups.ListAsync(cancellation: cancellation);
    }

    private async Task<SavedGroup[]> ReadGroupsAsync(TopicPattern topics, CancellationToken cancellation)
    {
        IReadOnlyList<GroupListing> listed = await link.RetryAsync(() => ListGroupsAsync(cancellation), cancellation);
        GroupListing[] all = [.. listed.DistinctBy(group => group.Id)];
        var offsets = new SavedOffset[]?[all.Length];
        await TaskGroup.ForEachAsync(
            [.. Enumerable.Range(0, all.Length)], GroupWidth,
            async (i, token) => offsets[i] = await IfAllowedAsync(
                $"the offsets of group {all[i].Id}", "DESCRIBE on it",
                () => ReadGroupAsync(all[i], topics, token), token),
            cancellation);
        int[] readers = [.. Enumerable.Range(0, all.Length).Where(i => offsets[i]?.Length > 0)];
        List<OriginalGroup> groups = await link.RetryAsync(
            () => GroupReads.DescribeAsync(Admin, readers.Select(i => all[i]), cancellation), cancellation);
        if (groups.FindAll(group => group.Configs is null) is [var first, ..] unread)
        {
            Skip($"the configs of {Amounts.Of(unread.Count, "group")}, such as {first.Id}, are not saved: the "
                + "login needs DESCRIBE_CONFIGS on groups");
        }

        return
        [
            .. groups.Zip(readers, (group, i) => new SavedGroup(
                group.Id, offsets[i]!, group.IsShare,
                group.Configs?.Select(one => new SavedConfig(one.Name, one.Value!, one.Source)).ToArray(),
                ExactlyOnce.IsStopped(all[i]))),
        ];
    }

    private async Task<SavedOffset[]> ReadGroupAsync(
        GroupListing group, TopicPattern topics, CancellationToken cancellation)
    {
        List<SavedOffset> saved = [];
        try
        {
            foreach ((TopicPartition partition, OffsetAndMetadata offset) in
                await GroupReads.OffsetsAsync(Admin, group, cancellation))
            {
                if (offset.Offset >= 0 && topics.Matches(partition.Topic))
                {
                    saved.Add(new SavedOffset(partition.Topic, partition.Partition, offset.Offset, offset.Metadata));
                }
            }
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            // The group was deleted after it was listed.
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion && group.Type == GroupType.Share)
        {
            Skip($"the share group {group.Id} is not saved: the cluster does not tell its start offsets");
        }

        return [.. saved];
    }

    private async Task<T?> IfAllowedAsync<T>(
        string part, string right, Func<Task<T>> read, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return await link.RetryAsync(read, cancellation);
        }
        catch (KafkaException error) when (
            error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.GroupAuthorizationFailed)
        {
            Skip($"{part} are not saved: the login lacks {right}");
            return null;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            Skip($"{part} are not saved: {error.Message}");
            return null;
        }
    }

    /// <summary>Notes a part that the point lacks.</summary>
    private void Skip(string warning)
    {
        _unsaved.Enqueue(warning);
        WarnOnce(warning);
    }

    private void WarnOnce(string warning)
    {
        lock (_warnings)
        {
            if (_warnings.Add(warning))
            {
                link.Services.Warn(warning);
            }
        }
    }
}
