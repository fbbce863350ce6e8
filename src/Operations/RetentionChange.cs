using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;

namespace KRaftSharp.Operations;

/// <summary>Estimates how many records a change of configs would delete, so that the user can be warned before it is
/// made.</summary>
/// <remarks>A slip from <c>retention.ms=604800000</c> to <c>604800</c> is a valid change, and deletes a week of records
/// within minutes. So for a shorter retention, another cleanup policy or the end of tiering, this class looks up the
/// offsets and sizes of the affected partitions. The result is an upper bound, because brokers delete only whole
/// segments.</remarks>
public static class RetentionChange
{
    private const int MaxListedTopics = 10;

    /// <summary>Returns the estimate, or null if the changes neither shorten the retention, nor change the cleanup
    /// policy, nor end the tiering of any partition.</summary>
    /// <param name="resource">A topic, a broker, or the defaults of all brokers.</param>
    /// <param name="changes">Changes that the cluster has validated.</param>
    public static async Task<DataLoss?> EstimateAsync(
        IRetentionCluster cluster, ConfigResource resource, IReadOnlyList<ConfigChange> changes, DateTimeOffset now)
    {
        string[] keys = resource.Type switch
        {
            ConfigResourceType.Topic => RetentionPolicy.TopicKeys,
            ConfigResourceType.Broker => RetentionPolicy.BrokerKeys,
            _ => [],
        };
        ConfigChange[] relevant = [.. changes.Where(change => keys.Contains(change.Name))];
        var affected = relevant.Length == 0 ? [] : await FindAsync(cluster, resource, relevant);
        if (affected is null)
        {
            string text = $"The settings of topic '{resource.Name}' could not be read, so the effect is unknown.";
            return new([text], null, null) { HarmsInternalTopic = InternalTopics.Contains(resource.Name) };
        }

        if (affected.Count == 0)
        {
            return null;
        }

        TopicCopies? copies = await cluster.FindCopiesAsync(affected.Keys.Select(one => one.Topic).Distinct());
        string[] arriving =
        [
            .. affected.Select(one => copies?.WarningFor(one.Key.Topic, $"{one.Value.Before.Ms}"))
                .OfType<string>().Distinct().Take(MaxListedTopics),
        ];
        PartitionLoss[] losses = await MeasureAsync(cluster, affected, now);
        IGrouping<string, PartitionLoss>[] topics =
        [
            .. losses.GroupBy(loss => loss.Topic).OrderByDescending(topic => InternalTopics.Contains(topic.Key))
                .ThenByDescending(topic => topic.Sum(loss => loss.Records))
                .ThenBy(topic => topic.Key, StringComparer.Ordinal),
        ];
        List<string> sentences = [.. topics.Take(MaxListedTopics).Select(Describe)];
        if (topics.Length > 1)
        {
            sentences.Add($"The change affects {Amounts.Of(topics.Length, "topic")}. {Effect(losses)}");
        }

        sentences.AddRange(copies is null ? ["It is unknown whether a restore or a mirror writes it."] : arriving);
        return new(sentences, copies is null ? null : Sum(losses, one => one.Records), Sum(losses, one => one.Bytes))
        {
            HasMoreToCome = arriving.Length > 0,

            // A change of a broker's default also reaches the internal topics, although the user has not named them. It
            // counts as harm only where it deletes their records at once.
            HarmsInternalTopic = losses.Any(loss => InternalTopics.Contains(loss.Topic) && loss.Stored != 0
                && (resource.Type == ConfigResourceType.Topic ? loss.IsEndangered : loss.IsOverLimit)),
        };
    }

    /// <summary>Returns the partitions for which the change needs a warning on at least one broker. Returns null
    /// if the resource is a topic whose configs cannot be read, because its present limits are then unknown.</summary>
    private static async Task<Dictionary<TopicPartition, PolicyChange>?> FindAsync(
        IRetentionCluster cluster, ConfigResource resource, ConfigChange[] changes)
    {
        bool isTopic = resource.Type == ConfigResourceType.Topic;
        var replicas = await cluster.ListReplicasAsync(isTopic ? resource.Name : null);
        if (isTopic && replicas.Count == 0)
        {
            // A caller who may alter a topic's configs may still be unable to describe its partitions. One made-up
            // partition stands in for them, so that the change still gets its warning.
            replicas = new Dictionary<TopicPartition, IReadOnlyList<int>> { [new(resource.Name, 0)] = [-1] };
        }

        ConfigSource source = resource switch
        {
            _ when isTopic => ConfigSource.DynamicTopic,
            { Name: "" } => ConfigSource.DynamicDefaultBroker,
            _ => ConfigSource.DynamicBroker,
        };
        HashSet<int> brokers = [.. replicas.Values.SelectMany(ids => ids)];
        brokers.RemoveWhere(id => source == ConfigSource.DynamicBroker && ConfigResource.Broker(id) != resource);
        var ofTopics = await cluster.DescribeConfigsAsync(
            ConfigResourceType.Topic, [.. replicas.Keys.Select(one => one.Topic).Distinct()],
            RetentionPolicy.TopicKeys);
        if (isTopic && !ofTopics.ContainsKey(resource.Name))
        {
            return null;
        }

        var ofBrokers = await cluster.DescribeConfigsAsync(
            ConfigResourceType.Broker, [.. brokers.Where(id => id >= 0).Select(id => $"{id}")],
            RetentionPolicy.BrokerKeys);
        Dictionary<TopicPartition, PolicyChange> affected = [];
        foreach (var topic in replicas.GroupBy(pair => pair.Key.Topic))
        {
            int[] holders = [.. topic.SelectMany(pair => pair.Value).Intersect(brokers)];

            // If one broker's configs could not be read, it probably has the same defaults as another of the topic.
            var other = holders.Select(id => ofBrokers.GetValueOrDefault($"{id}")).FirstOrDefault(one => one != null);
            var policies = holders.ToDictionary(id => id, id => PolicyChange.Of(
                ofTopics.GetValueOrDefault(topic.Key, []), ofBrokers.GetValueOrDefault($"{id}") ?? other, source,
                changes));
            foreach ((TopicPartition partition, IReadOnlyList<int> ids) in topic)
            {
                if (ids.Where(brokers.Contains).Select(id => policies[id]).Where(one => one.NeedsWarning)
                    .MinBy(one => one.After.MaxAgeMs) is { } change)
                {
                    affected[partition] = change;
                }
            }
        }

        return affected;
    }

    private static async Task<PartitionLoss[]> MeasureAsync(
        IRetentionCluster cluster, Dictionary<TopicPartition, PolicyChange> affected, DateTimeOffset now)
    {
        Dictionary<TopicPartition, long> sizes = await ListWholeSizesAsync(cluster, affected);
        var localStarts = await cluster.ListOffsetsAsync(
            affected.Where(one => one.Value.EndsTiering).ToDictionary(one => one.Key, _ => OffsetSpec.EarliestLocal));
        var starts = await cluster.ListOffsetsAsync(affected.ToDictionary(one => one.Key, _ => OffsetSpec.Earliest));
        var kept = await cluster.ListOffsetsAsync(affected.Where(one => one.Value.LowersAge).ToDictionary(
            one => one.Key, one => OffsetSpec.At(DateTimeOffset.FromUnixTimeMilliseconds(
                Math.Max(now.ToUnixTimeMilliseconds() - one.Value.After.MaxAgeMs, 0)))));

        // Compaction leaves a gap between the log start and the first record, so the records of a compacted partition
        // are counted from its first record.
        var firsts = await cluster.ListOffsetsAsync(affected.Where(one => one.Value.Before.Compacts)
            .ToDictionary(one => one.Key, _ => OffsetSpec.At(DateTimeOffset.UnixEpoch)));
        var ends = await cluster.ListOffsetsAsync(affected.ToDictionary(one => one.Key, _ => OffsetSpec.Latest));
        return [.. affected.Select(one => Measure(one.Key, one.Value))];

        PartitionLoss Measure(TopicPartition partition, PolicyChange change)
        {
            long? Find(IReadOnlyDictionary<TopicPartition, long> found) =>
                found.TryGetValue(partition, out long number) ? number : null;

            long? start = Find(firsts) >= 0 ? Find(firsts) : Find(starts);
            (long? stored, long? size) = (Find(ends) - start, Find(sizes));
            long? tooOld = Find(kept) < 0 ? stored : Find(kept) - start;
            long? tooLarge = size > 0 ? Share(stored, Math.Max(size.Value - change.After.MaxBytes, 0), size) : size;
            long?[] bounds =
            [
                change.LowersAge ? tooOld : 0, change.LowersSize ? tooLarge : 0,
                change.EndsTiering ? Find(localStarts) - Find(starts) : 0,
            ];
            long? records = change switch
            {
                _ when stored == 0 || change.StartsCompaction => stored,
                // All records of an internal topic count as lost, even those within the new limit. The cluster needs
                // each of them, and each would exceed the limit one day.
                { LowersAge: true } or { LowersSize: true } when InternalTopics.Contains(partition.Topic) => stored,
                _ when change.IsAgeUnknown || bounds.Contains(null) => null,
                _ => bounds.Max(),
            };
            return new(partition.Topic, change, stored, records, records == 0 ? 0 : Share(size, records, stored))
            {
                IsOverLimit = bounds.Any(bound => bound > 0),
            };
        }
    }

    /// <summary>Returns the sizes to which <c>retention.bytes</c> applies. For a tiered partition that is the whole
    /// log, of which the broker's disk has only the end.</summary>
    private static async Task<Dictionary<TopicPartition, long>> ListWholeSizesAsync(
        IRetentionCluster cluster, Dictionary<TopicPartition, PolicyChange> affected)
    {
        TopicPartition[] tiered = [.. affected.Keys.Where(one => affected[one].Before.IsTiered)];
        Dictionary<TopicPartition, long> sizes = new(await cluster.ListSizesAsync([.. affected.Keys.Except(tiered)]));
        if (tiered.Select(one => one.Topic).Distinct().ToArray() is [var first, ..] topics)
        {
            foreach ((TopicPartition key, var tier) in await cluster.ListTiersAsync(topics.Length == 1 ? first : null))
            {
                sizes[key] = tier.TotalBytes;
            }
        }

        return sizes;
    }

    private static long? Share(long? amount, long? part, long? whole) =>
        (amount, part, whole) is ({ } all, { } some, > 0 and { } total)
            ? (long)Math.Ceiling(all * ((decimal)some / total))
            : null;

    private static string Describe(IGrouping<string, PartitionLoss> topic)
    {
        string? loss = topic.Any(one => one.Records != 0) ? InternalTopics.LossOf(topic.Key) : null;
        return $"In topic '{topic.Key}', {topic.First().Change} {Effect([.. topic])} {loss}".TrimEnd();
    }

    private static string Effect(PartitionLoss[] losses)
    {
        string size = Sum(losses, loss => loss.Bytes) is { } bytes ? $" (about {Amounts.Bytes(bytes)})" : "";
        return (Sum(losses, loss => loss.Records), Sum(losses, loss => loss.Stored)) switch
        {
            (0, _) => "This deletes no records now.",
            ({ } records, { } stored) => $"This deletes up to {Amounts.Of(records, "record")}{size}, "
                + $"{Math.Min(Share(100, records, stored) ?? 100, 100)}% of those stored.",
            (_, { } stored) => $"The effect on {Amounts.Of(stored, "record")} could not be measured.",
            _ => "The effect is unknown, because the partitions could not be measured.",
        };
    }

    private static long? Sum(PartitionLoss[] losses, Func<PartitionLoss, long?> value) =>
        losses.All(loss => value(loss) is not null) ? losses.Sum(value) : null;

    /// <summary>The records that a partition has, and those that it loses. An unknown number is null.</summary>
    private sealed record PartitionLoss(string Topic, PolicyChange Change, long? Stored, long? Records, long? Bytes)
    {
        public bool IsOverLimit { get; init; }

        public bool IsEndangered => Change.LowersAge || Change.LowersSize || Change.IsAgeUnknown
            || (Change.StartsCompaction && !InternalTopics.IsCompacted(Topic));
    }
}
