using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>Reads and writes <c>_schemas</c> at its leader, as the node. The first write creates the topic.</summary>
/// <param name="hasJoined">False while the node's metadata may still lack the topic.</param>
internal sealed class SchemaTopicLog(KafkaNode node, Func<bool> hasJoined) : ISchemaLog
{
    private const int FetchBytes = 1024 * 1024;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private static readonly ConditionKind Failing = new(
        "schema-topic-failing", "The schema registry cannot use its topic",
        "Check the replicas and the settings of _schemas.")
    {
        PatienceMs = 15_000, // A request keeps trying for 20 seconds.
        LapseMs = ConditionKind.DemandMs,
        ExplainedBy =
        [
            HealthCodes.NoController, HealthCodes.Leaderless, HealthCodes.UnderMinIsr, HealthCodes.UnreachableNodes,
            HealthCodes.DamagedLogs,
        ],
    };

    private readonly BrokerRequests _reads = new(node.Peers, "schema-reads", CallTimeout);
    private readonly BrokerRequests _writes = new(node.Peers, "schema-writes", CallTimeout);
    private readonly EffectiveConfigs _configs = new(node.Config.Properties, node.Config.NodeId);
    private long _checkedLeadership;

    /// <summary>Opens the topic on a node that has joined its cluster.</summary>
    public static ISchemaLog Open(KafkaNode node) => new SchemaTopicLog(node, static () => true);

    public Task<SchemaPage> ReadAsync(string topicId, long offset) =>
        ReportAsync("read", ReadPageAsync(topicId, offset));

    public Task<bool> AppendAsync(string topicId, long offset, IReadOnlyList<SchemaRecord> records) =>
        ReportAsync("write", AppendAtAsync(topicId, offset, records));

    private async Task<T> ReportAsync<T>(string verb, Task<T> call)
    {
        string subject = $"{verb}s of {SchemasTopic.Name}";
        try
        {
            T result = await call;
            node.Conditions.Clear(Failing, subject);
            return result;
        }
        catch (Exception error) when (error is IOException or RegistryException { Code: 50001 }
            && hasJoined() && !node.Peers.IsClosed)
        {
            node.Conditions.Raise(Failing, subject, new($"Cannot {verb} {SchemasTopic.Name}: {error.Message}")
            {
                PatienceMs = error is IOException ? null : 0,
            });
            throw;
        }
    }

    private async Task<SchemaPage> ReadPageAsync(string topicId, long offset)
    {
        if (Find(_reads) is not { Image: var image } topic)
        {
            return new SchemaPage("", [], 0, 0, IsRestart: topicId.Length > 0);
        }

        if (image.Partitions.Count > 1)
        {
            throw new RegistryException(50001, "The topic _schemas must have one partition. Create it again");
        }

        // After each change of the leader, ask once for the latest offset. A new leader's high watermark can be behind,
        // so a fetch could miss schemas, but it rejects this request until it has caught up (KIP-207).
        long leadership = (long)image.Id.Low + image.Partitions[0].LeaderEpoch;
        if (Interlocked.Read(ref _checkedLeadership) != leadership)
        {
            await OffsetAsync(topic, PeerMessages.Latest);
            Interlocked.Exchange(ref _checkedLeadership, leadership);
        }

        return (image.Id.ToString() == topicId ? await FetchAsync(topic, offset, isRestart: false) : null)
            ?? await FetchAsync(topic, await OffsetAsync(topic, PeerMessages.Earliest), isRestart: true)
            ?? throw new IOException("its start offset has moved");
    }

    private async Task<bool> AppendAtAsync(string topicId, long offset, IReadOnlyList<SchemaRecord> records)
    {
        PeerTopic? topic = Find(_writes);
        if (topic is null)
        {
            await CreateAsync();
        }

        if (topic is null || topic.Image.Id.ToString() != topicId)
        {
            return false;
        }

        if (node.Image.Mirrors.CheckWritable(topic.Image.Id, SchemasTopic.Name) is { } closed)
        {
            throw new RegistryException((int)RegistryError.NotPermitted, closed.TrimEnd('.'));
        }

        if (_configs.TopicValue(node.Image.Configs, SchemasTopic.Name, "cleanup.policy")?.Trim() != "compact")
        {
            throw new RegistryException(
                50001, "Retention would delete schemas. Set cleanup.policy=compact on the topic _schemas");
        }

        using RecordBatchBuilder builder = new();
        foreach (SchemaRecord record in records)
        {
            RecordHeader[] headers = record.MaxIds is { } ids ? [new(SchemaBatches.MaxIdsHeader, ids)] : [];
            builder.Append(record.TimestampMs, record.Key, RecordHeader.NullIfNoArray(record.Value), headers);
        }

        Memory<byte> batch = builder.Build();
        SchemasTopic.SetExpectedOffset(batch.Span, offset);
        ErrorCode error = await topic.AppendAsync(0, batch);
        if (error != ErrorCode.OffsetOutOfRange)
        {
            Check(error);
        }

        return error == ErrorCode.None;
    }

    private static void Check(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw error switch
            {
                ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => new RegistryException(
                    42209, "The schema is too large for max.message.bytes of the topic _schemas"),
                ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed => new RegistryException(
                    50001, "This node may not use the topic _schemas. Add its principal to super.users"),
                ErrorCode.InvalidRecord => new RegistryException(
                    50001, "The leader of _schemas does not support the registry. Upgrade it, or move the partition"),
                ErrorCode.CorruptMessage => SchemaBatches.Damaged(),
                ErrorCode.LeaderNotAvailable => new IOException("it has no leader"),
                ErrorCode.NetworkException => new IOException("a broker cannot be reached"),
                _ => new IOException(ErrorCodes.KafkaName(error)),
            };
        }
    }

    /// <summary>Returns null if the offset is outside the log.</summary>
    private static async Task<SchemaPage?> FetchAsync(PeerTopic topic, long offset, bool isRestart)
    {
        FetchResponse.PartitionData data = await topic.ReadAsync(0, offset, FetchBytes);
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            return null;
        }

        Check(data.ErrorCode);
        long next = offset;
        List<SchemaRecord> records = SchemaBatches.RecordsOf((data.Records ?? default).Span, ref next);
        return next > offset || offset >= data.HighWatermark
            ? new SchemaPage(topic.Image.Id.ToString(), records, next, data.HighWatermark, isRestart)
            : throw new IOException($"the leader returned no records at offset {offset}");
    }

    private static async Task<long> OffsetAsync(PeerTopic topic, long timestamp)
    {
        (ErrorCode error, long offset) = await topic.FindOffsetAsync(0, timestamp);
        Check(error);
        return offset;
    }

    private PeerTopic? Find(BrokerRequests brokers)
    {
        if (node.Peers.IsClosed)
        {
            throw new RegistryException(50001, "This node is shutting down");
        }

        return hasJoined()
            ? brokers.Topic(SchemasTopic.Name)
            : throw new IOException("this node has not joined the cluster yet");
    }

    private async Task CreateAsync()
    {
        TopicDefaults defaults = new(node.Config, node.Peers);
        Check(await _writes.CreateTopicAsync(defaults.NearestBroker(), await defaults.CompleteAsync(
            PeerMessages.NewTopic(SchemasTopic.Name, TopicDefaults.Unset, TopicDefaults.Unset))));
    }
}
