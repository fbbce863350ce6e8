using System.Collections.Concurrent;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Backup.Restoring;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Backup.Clusters;

/// <summary>Any Kafka cluster, written as by an idempotent producer.</summary>
/// <remarks>A topic gets its own configs after its records, which they could reject or change. Until then it has a
/// <c>retention.ms</c> of millions of years whose digits name the restore: Kafka has no other place for a mark that
/// is created together with the topic.</remarks>
internal sealed class NewOffsetsTarget(ClusterLink link) : ClusterTarget(link)
{
    private const string RetentionKey = "retention.ms";
    private const long MarkBase = 1L << 62;
    private const short LastVersionWithNames = 12;

    private readonly ConcurrentDictionary<TopicPartition, long> _firstOffsets = new();
    private Task<ILookup<string?, string>>? _topicsByMark;
    private Dictionary<string, string> _openConfigs = [];
    private InitProducerIdResponse _producer = new();

    public override bool KeepsOffsets => false;

    public override async Task<IReadOnlyCollection<string>> ListUnfinishedAsync(
        string id, CancellationToken cancellation) =>
        [.. (await (_topicsByMark ??= ReadMarksAsync(cancellation)))[MarkOf(id)]];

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
        _openConfigs = await ChooseOpenConfigsAsync(id, topics[0], cancellation);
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

    public override Task FinishAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation)
    {
        Dictionary<ConfigResource, IReadOnlyCollection<ConfigChange>> changes = [];
        foreach (NewTopic topic in topics)
        {
            changes[ConfigResource.Topic(topic.Name)] =
            [
                .. topic.Configs.Except(OpenConfigsOf(topic)).Select(one => ConfigChange.Set(one.Key, one.Value)),
                .. _openConfigs.Keys.Except(topic.Configs.Keys).Select(ConfigChange.Delete),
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

    private static string MarkOf(string id) => $"{MarkBase + Crc32C.Compute(Encoding.UTF8.GetBytes(id))}";

    // A tiered topic must upload from its first record on.
    private Dictionary<string, string> OpenConfigsOf(NewTopic topic) => topic.Configs.Keys.Any(CopiedConfigs.IsTiering)
        ? topic.Configs.Where(one => CopiedConfigs.IsTiering(one.Key) || one.Key == "segment.bytes")
            .Where(one => one.Value != "-1").Concat(_openConfigs).ToDictionary()
        : _openConfigs;

    private async Task<ILookup<string?, string>> ReadMarksAsync(CancellationToken cancellation)
    {
        IEnumerable<ConfigResource> topics = (await ListTopicsAsync(cancellation)).Select(ConfigResource.Topic);
        var configs = await Link.Admin.Configs.DescribeAsync(topics, new() { Keys = [RetentionKey] }, cancellation);
        return configs.Keys.Where(topic => configs[topic].IsOk).Select(topic => topic.Name).ToLookup(
            name => configs[ConfigResource.Topic(name)].Value.FirstOrDefault(one => one.Name == RetentionKey)?.Value);
    }

    /// <summary>Returns the configs under which a topic takes any record as it is, and keeps it.</summary>
    private async Task<Dictionary<string, string>> ChooseOpenConfigsAsync(
        string id, NewTopic first, CancellationToken cancellation)
    {
        Dictionary<string, string> configs = new()
        {
            [RetentionKey] = MarkOf(id),
            ["retention.bytes"] = "-1",
            ["cleanup.policy"] = "delete",
            ["max.message.bytes"] = $"{int.MaxValue}",
            ["message.timestamp.type"] = "CreateTime",
        };
        Dictionary<string, string> current = new(configs)
        {
            ["message.timestamp.before.max.ms"] = $"{long.MaxValue}",
            ["message.timestamp.after.max.ms"] = $"{long.MaxValue}",
        };

        // Before 3.6, Kafka has one key for both limits (KIP-937).
        configs["message.timestamp.difference.max.ms"] = $"{long.MaxValue}";
        var trial = await Link.Admin.Topics.CreateAsync([first with { Configs = current }], true, cancellation);
        bool isOld = trial[first.Name] is { Error: ErrorCode.InvalidConfig } rejected
            && rejected.Text.Contains("message.timestamp.", StringComparison.Ordinal);
        return isOld ? configs : current;
    }

    private async Task CreateAsync(string id, List<NewTopic> topics, CancellationToken cancellation)
    {
        var results = await Link.Admin.Topics.CreateAsync(
            topics.Select(topic => topic with { Configs = OpenConfigsOf(topic) }), false, cancellation);

        // A topic that exists with the mark is from a request whose response was lost.
        HashSet<string> own = results.Values.Any(result => result.Error == ErrorCode.TopicAlreadyExists)
            ? [.. (await ReadMarksAsync(cancellation))[MarkOf(id)]]
            : [];
        foreach (string name in results.Keys.Where(name => !own.Contains(name)))
        {
            ClusterLink.ThrowIfFailed($"topic {name}", results[name].Error, results[name].Message);
        }
    }
}
