using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Applies the reset policy to a group's first start on a topic, and to nothing later. Owned by the poll loop.
/// </summary>
/// <remarks>The first start commits an offset for every partition. A partition without a valid commit was therefore
/// added later, or has lost records to retention, and the consumer reads it from its beginning. With the policy
/// "latest", it would otherwise skip the first records of an added partition.</remarks>
/// <param name="createdLater">The source topics that the service has waited for. All their records are new.</param>
internal sealed class StartOffsets(KafkaConsumer consumer, RetryTopics topics, IReadOnlySet<string> createdLater)
{
    private readonly ConsumerOptions _options = topics.Options.Consumer;
    private readonly HashSet<string> _unstarted = [.. topics.Options.Topics];
    private readonly Dictionary<string, Dictionary<TopicPartition, OffsetAndTimestamp>> _chosen = [];

    /// <summary>The offsets of a first start, also of other members' partitions. The next commit includes them.
    /// </summary>
    public Dictionary<TopicPartition, OffsetAndMetadata> Uncommitted() => _chosen.Values.SelectMany(topic => topic)
        .ToDictionary(it => it.Key, it => new OffsetAndMetadata(it.Value.Offset, LeaderEpoch: it.Value.LeaderEpoch));

    public void MarkCommitted()
    {
        _unstarted.ExceptWith(_chosen.Keys);
        _chosen.Clear();
    }

    /// <exception cref="KafkaException">A lookup failed. The call can be repeated.</exception>
    public async Task SeekAsync(IEnumerable<TopicPartition> assigned, CancellationToken cancellation)
    {
        if (_options.OffsetReset == OffsetReset.None)
        {
            await SeekToBeginningsAsync(
                [.. assigned.Where(it => topics.Stages[it.Topic].Delay is not null || createdLater.Contains(it.Topic))],
                cancellation);
        }
        else if (_options.OffsetReset != OffsetReset.Earliest)
        {
            foreach (var own in assigned.Where(it => _unstarted.Contains(it.Topic)).GroupBy(it => it.Topic))
            {
                await StartTopicAsync(own.Key, own, cancellation);
            }
        }
    }

    private async Task StartTopicAsync(string topic, IEnumerable<TopicPartition> own, CancellationToken cancellation)
    {
        int count = (await consumer.TopicAsync(topic, cancellation)).Partitions.Count;
        TopicPartition[] all = [.. Enumerable.Range(0, count).Select(index => new TopicPartition(topic, index))];
        if ((await CommittedAsync(all, cancellation)).Count > 0)
        {
            _unstarted.Remove(topic);
            _chosen.Remove(topic);
            return;
        }

        if (!_chosen.TryGetValue(topic, out Dictionary<TopicPartition, OffsetAndTimestamp>? offsets))
        {
            _chosen[topic] = offsets = await ChooseAsync(all, createdLater.Contains(topic), cancellation);
        }

        foreach (TopicPartition partition in own.Where(offsets.ContainsKey))
        {
            consumer.Seek(partition, offsets[partition].Offset, offsets[partition].LeaderEpoch);
        }
    }

    private async Task<Dictionary<TopicPartition, OffsetAndTimestamp>> ChooseAsync(
        TopicPartition[] partitions, bool isNew, CancellationToken cancellation)
    {
        var bounds = isNew
            ? await consumer.BeginningOffsetsAsync(partitions, cancellation)
            : await consumer.EndOffsetsAsync(partitions, cancellation);
        var found = !isNew && _options is { OffsetReset: OffsetReset.ByDuration, OffsetResetDuration: { } back }
            ? await consumer.OffsetsForTimeAsync(partitions, Ago(back), cancellation)
            : bounds;
        return partitions.ToDictionary(it => it, it => found[it].Offset < 0 ? bounds[it] : found[it]);
    }

    // The time is never negative, because ListOffsets reads negative times as special values.
    private static DateTimeOffset Ago(TimeSpan back) => DateTimeOffset.FromUnixTimeMilliseconds(
        Math.Max(0, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - (long)back.TotalMilliseconds));

    // With OffsetReset.None, the consumer fails for a partition without a commit. But nobody can have committed for a
    // new retry topic, or for a topic that the service has waited for, so those start at their beginning.
    private async Task SeekToBeginningsAsync(TopicPartition[] partitions, CancellationToken cancellation)
    {
        if (partitions.Length == 0)
        {
            return;
        }

        var commits = await CommittedAsync(partitions, cancellation);
        var starts = await consumer.BeginningOffsetsAsync(partitions, cancellation);
        foreach (TopicPartition partition in partitions
            .Where(it => commits.GetValueOrDefault(it).Offset <= starts[it].Offset))
        {
            consumer.SeekToBeginning(partition);
        }
    }

    /// <summary>Reads the group's commits with an admin client. The consumer's own lookup fails if the next rebalance
    /// has already begun.</summary>
    public async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        TopicPartition[] partitions, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(_options);
        return await admin.Groups.ListOffsetsAsync(_options.GroupId!, partitions, requireStable: false, cancellation);
    }
}
