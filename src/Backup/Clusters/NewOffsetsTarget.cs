using System.Collections.Concurrent;
using System.Text;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Network;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using Lack = KRaftSharp.Quorum.Metadata.Lack;

namespace KRaftSharp.Backup.Clusters;

/// <summary>Writes a restore into any Kafka cluster, as an idempotent producer would. The records get new offsets.
/// </summary>
/// <remarks>
/// <para>A topic's own configs could reject or change the old records: a short retention would delete them, and
/// LogAppendTime would replace their timestamps. So the topic is created with open configs, which take every record as
/// it is, and gets its own configs last.</para>
/// <para>A restore that was killed must recognize its unfinished topics. Kafka has no place for such a mark except the
/// configs. So an unfinished topic has a <c>retention.ms</c> of millions of years, whose digits are a checksum of the
/// restore's id. See docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class NewOffsetsTarget(ClusterLink link) : ClusterTarget(link)
{
    private const string RetentionKey = "retention.ms";
    private const string PolicyKey = "cleanup.policy";
    private const string SizeKey = "max.message.bytes";
    private const short LastVersionWithNames = 12;

    private readonly ConcurrentDictionary<TopicPartition, long> _firstOffsets = new();
    private readonly Dictionary<string, Dictionary<string, string>> _openConfigs = [];
    private Task<ILookup<string?, string>>? _topicsByMark;
    private InitProducerIdResponse _producer = new();
    private bool _hasMark;

    public override bool KeepsOffsets => false;

    public override async Task<IReadOnlyCollection<string>> ListUnfinishedAsync(
        string id, CancellationToken cancellation) =>
        [.. (await (_topicsByMark ??= ReadMarksAsync(cancellation)))[MarkOf(id)]];

    public override async Task<AcceptedTopics> CheckAsync(
        string id, IReadOnlyList<NewTopic> topics, bool hasAcls, CancellationToken cancellation)
    {
        ConfigTrials trials = new(Link, [.. await ListUnfinishedAsync(id, cancellation)], cancellation);
        (Dictionary<string, string> open, int maxBytes) = await ChooseOpenConfigsAsync(id, topics[0], trials);
        _hasMark = open.ContainsKey(RetentionKey);
        List<PlanItem> gaps = _hasMark ? [] : [PlanItem.LeftOut(
            PlanKinds.Cluster, "", $"the cluster limits {RetentionKey}, so a restore that stops cannot continue",
            "If it stops, delete its topics and begin again")];
        List<NewTopic> accepted = [];
        foreach (NewTopic topic in topics)
        {
            Dictionary<string, string> refused = await trials.RefusedAsync(topic);
            gaps.AddRange(refused.Select(one => GapOf(topic, one.Key, one.Value)));
            accepted.Add(topic with { Configs = topic.Configs.ExceptBy(refused.Keys, one => one.Key).ToDictionary() });
            _openConfigs[topic.Name] = open.UnionBy(EarlyConfigsOf(accepted[^1]), one => one.Key).ToDictionary();
        }

        await base.CheckAsync(id, accepted, hasAcls, cancellation);
        await base.CheckAsync(id, accepted.ConvertAll(Opened), hasAcls: false, cancellation);
        return new(accepted, gaps, maxBytes);
    }

    protected override async Task CreateMissingAsync(
        string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation)
    {
        _producer = await Link.RetryAsync(
            async () =>
            {
                using BrokerResponse response = await Link.SendToAnyAsync(
                    new InitProducerIdRequest { TransactionalId = null }, cancellation);
                var result = (InitProducerIdResponse)response.Message!;
                ClusterLink.ThrowIfFailed("the id of the producer", result.ErrorCode);
                return result;
            },
            cancellation);
        foreach (List<NewTopic> some in await MissingAsync(id, topics, cancellation))
        {
            await Link.RetryAsync(() => CreateAsync(id, some, cancellation), cancellation);
        }
    }

    public override async Task<long?> ReadEndAsync(
        TopicPartition partition, long start, CancellationToken cancellation) =>
        _firstOffsets[partition] = await Link.RetryAsync(
            async () => (await Link.Admin.Logs.ListOffsetsAsync(
                [partition], OffsetSpec.Latest, cancellation: cancellation))[partition].Value.Offset,
            cancellation);

    protected override Task<long> WriteAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation)
    {
        int sequence = (int)((end - _firstOffsets[partition]) & int.MaxValue);
        RecordBatchMutator.SetProducerState(batches.Span, _producer.ProducerId, _producer.ProducerEpoch, sequence);
        int count = RecordBatchView.TryParse(batches.Span, out RecordBatchView batch) ? batch.RecordCount : 0;
        ProduceRequest.PartitionProduceData records = new() { Index = partition.Partition, Records = batches };
        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = 30_000,
            TopicData = [new() { Name = partition.Topic, PartitionData = [records] }],
        };
        return Link.WithLeaderAsync(
            partition,
            async leader =>
            {
                using BrokerResponse response = await leader.SendAsync(request, new(3, LastVersionWithNames));
                var result = ((ProduceResponse)response.Message!).Responses[0].PartitionResponses[0];
                if (result.ErrorCode is ErrorCode.InvalidRecord or ErrorCode.CorruptMessage
                    && CanPauseCompaction(partition.Topic) && LacksKey(batches.Span))
                {
                    await PauseCompactionAsync(partition.Topic, cancellation);
                    throw new KafkaException(ErrorCode.CorruptMessage, $"{partition} refuses a record without a key");
                }

                if (result.ErrorCode != ErrorCode.DuplicateSequenceNumber)
                {
                    ClusterLink.ThrowIfFailed(partition, result.ErrorCode, result.ErrorMessage);
                }

                return result.BaseOffset == end || result.ErrorCode != ErrorCode.None
                    ? end + count
                    : throw NewOffsetsCopy.ForeignRecords(partition);
            },
            cancellation, isWrite: true);
    }

    public override Task FinishAsync(
        string id, IReadOnlyList<NewTopic> topics, ILookup<string, Lack> lacks, CancellationToken cancellation)
    {
        Dictionary<ConfigResource, IReadOnlyCollection<ConfigChange>> changes = [];
        foreach (NewTopic topic in topics)
        {
            changes[ConfigResource.Topic(topic.Name)] =
            [
                .. topic.Configs.Except(_openConfigs[topic.Name].Where(one => one.Key != PolicyKey))
                    .Select(one => ConfigChange.Set(one.Key, one.Value)),
                .. _openConfigs[topic.Name].Keys.Except(topic.Configs.Keys).Select(ConfigChange.Delete),
            ];
        }

        return Link.RetryAsync(
            async () =>
            {
                var results = await Link.Admin.Configs.AlterAsync(changes, false, cancellation);
                if (results.Values.Any(result => result.Error == ErrorCode.UnsupportedVersion))
                {
                    // Before 2.3, Kafka can only replace all configs of a topic (KIP-339).
                    var all = topics.ToDictionary(topic => ConfigResource.Topic(topic.Name), topic => topic.Configs);
                    results = await Link.Admin.Configs.ReplaceAsync(all, false, cancellation);
                }

                results.ThrowIfAnyFailed();
            },
            cancellation);
    }

    private static string MarkOf(string id) =>
        $"{TopicCopies.FirstRestoreMark + Crc32C.Compute(Encoding.UTF8.GetBytes(id))}";

    private static PlanItem GapOf(NewTopic topic, string key, string reason) => new(
        PlanKinds.Topic, topic.Name, RetentionPolicy.TopicKeys.Contains(key) ? PlanResults.Lost : PlanResults.LeftOut,
        $"the cluster refuses {key}={topic.Configs[key]}, so its own default applies: {reason}",
        "Have the cluster's limit changed, or check that the default fits");

    // These configs are set from the start and not at the end. A tiered topic must upload from its first record on, and
    // some services allow no later change to compaction.
    private static IEnumerable<KeyValuePair<string, string>> EarlyConfigsOf(NewTopic topic) => topic.Configs.Where(
        one => CopiedConfigs.IsTiering(one.Key) || one.Key == "segment.bytes"
            ? one.Value != "-1" && topic.Configs.Keys.Any(CopiedConfigs.IsTiering)
            : one.Key is PolicyKey or RetentionKey || CopiedConfigs.IsCompaction(one.Key));

    private static bool LacksKey(ReadOnlySpan<byte> batches)
    {
        foreach (RecordBatchView batch in new RecordBatchEnumerator(batches))
        {
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                if (!records.Current.HasKey)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Returns the configs under which a topic takes each record as it is and keeps it, as far as the cluster
    /// allows them.</summary>
    private static async Task<(Dictionary<string, string> Configs, int MaxBytes)> ChooseOpenConfigsAsync(
        string id, NewTopic first, ConfigTrials trials)
    {
        const string AfterKey = "message.timestamp.after.max.ms";
        Dictionary<string, string> configs = new()
        {
            [RetentionKey] = MarkOf(id),
            ["retention.bytes"] = "-1",
            [SizeKey] = $"{int.MaxValue}",
            ["message.timestamp.type"] = "CreateTime",
            ["message.timestamp.before.max.ms"] = $"{long.MaxValue}",
            [AfterKey] = $"{long.MaxValue}",
        };
        Dictionary<string, string> refused = await trials.RefusedAsync(first with { Configs = configs });
        if (refused.ContainsKey(AfterKey))
        {
            // Before 3.6, Kafka has one key for both limits (KIP-937).
            configs["message.timestamp.difference.max.ms"] = $"{long.MaxValue}";
            refused = await trials.RefusedAsync(first with { Configs = configs });
        }

        configs = configs.ExceptBy(refused.Keys, one => one.Key).ToDictionary();
        return refused.ContainsKey(SizeKey) && await trials.HighestAsync(first, SizeKey) is > 0 and int limit
            ? (new(configs) { [SizeKey] = $"{limit}" }, limit)
            : (configs, int.MaxValue);
    }

    private NewTopic Opened(NewTopic topic) => topic with { Configs = _openConfigs[topic.Name] };

    // Compaction is paused by setting cleanup.policy to "delete". That is safe only if the topic has the very long
    // retention.ms that marks it as unfinished. A shorter retention would then delete the old records.
    private bool CanPauseCompaction(string topic) =>
        _hasMark && _openConfigs[topic].GetValueOrDefault(PolicyKey, "delete") != "delete";

    /// <summary>Turns compaction off until the restore ends. A compacted topic rejects records without a key, but can
    /// have some from the time before it was compacted.</summary>
    private async Task PauseCompactionAsync(string topic, CancellationToken cancellation)
    {
        Dictionary<string, string> configs = new(_openConfigs[topic]) { [PolicyKey] = "delete" };
        Dictionary<ConfigResource, IReadOnlyDictionary<string, string>> change =
            new() { [ConfigResource.Topic(topic)] = configs };
        Outcome result = (await Link.Admin.Configs.ReplaceAsync(change, false, cancellation)).Values.Single();
        ClusterLink.ThrowIfFailed($"topic {topic} has records without a key", result.Error, result.Message);
    }

    private async Task<ILookup<string?, string>> ReadMarksAsync(CancellationToken cancellation)
    {
        IEnumerable<ConfigResource> topics = (await ListTopicsAsync(cancellation)).Select(ConfigResource.Topic);
        var configs = await Link.Admin.Configs.DescribeAsync(topics, new() { Keys = [RetentionKey] }, cancellation);
        return configs.Keys.Where(topic => configs[topic].IsOk).Select(topic => topic.Name).ToLookup(
            name => configs[ConfigResource.Topic(name)].Value.FirstOrDefault(one => one.Name == RetentionKey)?.Value);
    }

    private async Task CreateAsync(string id, List<NewTopic> topics, CancellationToken cancellation)
    {
        var results = await Link.Admin.Topics.CreateAsync(topics.Select(Opened), false, cancellation);

        // If a topic exists and has this restore's mark, an earlier attempt has created it, and only the response was
        // lost.
        HashSet<string> own = results.Values.Any(result => result.Error == ErrorCode.TopicAlreadyExists)
            ? [.. (await ReadMarksAsync(cancellation))[MarkOf(id)]]
            : [];
        foreach (string name in results.Keys.Where(name => !own.Contains(name)))
        {
            ClusterLink.ThrowIfFailed($"topic {name}", results[name].Error, results[name].Message);
        }
    }
}
