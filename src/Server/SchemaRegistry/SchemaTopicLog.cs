using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;

namespace KRaftSharp.Server.SchemaRegistry;

/// <summary>Reads and writes <c>_schemas</c> at its leader, as the node. The first write creates the topic.</summary>
/// <param name="hasJoined">False while the node's metadata may still lack the topic.</param>
internal sealed class SchemaTopicLog(KafkaNode node, ITransport transport, Func<bool> hasJoined)
    : ISchemaLog, IDisposable
{
    private const string MaxIdsHeader = "kraftsharp.max.ids";
    private const long Latest = -1;
    private const long Earliest = -2;
    private const int FetchBytes = 1024 * 1024;
    private const int MaxDecompressedBytes = 64 * 1024 * 1024;
    private const int WantedReplicas = 3;
    private const int ServerTimeoutMs = 4000;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(PeerEndpoint, bool), IRpcChannel> _channels = [];
    private readonly EffectiveConfigs _configs = new(node.Config.Properties, node.Config.NodeId);
    private long _checkedLeadership;
    private bool _isDisposed;

    private TopicImage? Topic => !hasJoined() ? throw new IOException("this node has not joined the cluster yet")
        : node.Image.Topics.TryGet(SchemasTopic.Name, out TopicImage? topic) ? topic
        : null;

    public async Task<SchemaPage> ReadAsync(string topicId, long offset)
    {
        if (Topic is not { } topic)
        {
            return new SchemaPage("", [], 0, 0, IsRestart: topicId.Length > 0);
        }

        if (topic.Partitions.Count > 1)
        {
            throw new RegistryException(50001, "The topic _schemas must have one partition. Create it again");
        }

        // A new leader's high watermark can be behind. It rejects this request until it has caught up (KIP-207).
        long leadership = (long)topic.Id.Low + topic.Partitions[0].LeaderEpoch;
        if (Interlocked.Read(ref _checkedLeadership) != leadership)
        {
            await OffsetAsync(topic, Latest);
            Interlocked.Exchange(ref _checkedLeadership, leadership);
        }

        return (topic.Id.ToString() == topicId ? await FetchAsync(topic, offset, isRestart: false) : null)
            ?? await FetchAsync(topic, await OffsetAsync(topic, Earliest), isRestart: true)
            ?? throw new IOException("its start offset has moved");
    }

    public async Task<bool> AppendAsync(string topicId, long offset, IReadOnlyList<SchemaRecord> records)
    {
        TopicImage? topic = Topic;
        if (topic is null)
        {
            await CreateAsync();
        }

        if (topic is null || topic.Id.ToString() != topicId)
        {
            return false;
        }

        if (_configs.TopicValue(node.Image.Configs, topic.Name, "cleanup.policy")?.Trim() != "compact")
        {
            throw new RegistryException(
                50001, "Retention would delete schemas. Set cleanup.policy=compact on the topic _schemas");
        }

        using RecordBatchBuilder builder = new();
        foreach (SchemaRecord record in records)
        {
            RecordHeader[] headers = record.MaxIds is { } ids ? [new(MaxIdsHeader, ids)] : [];
            builder.Append(record.TimestampMs, record.Key, RecordHeader.NullIfNoArray(record.Value), headers);
        }

        Memory<byte> batch = builder.Build();
        SchemasTopic.SetExpectedOffset(batch.Span, offset);
        using RpcResult result = await CallAsync(topic.Partitions[0].Leader, new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = ServerTimeoutMs,
            TopicData = [new() { Name = topic.Name, TopicId = topic.Id, PartitionData = [new() { Records = batch }] }],
        });
        ErrorCode error = ((ProduceResponse)result.Response!).Responses[0].PartitionResponses[0].ErrorCode;
        if (error != ErrorCode.OffsetOutOfRange)
        {
            Check(error);
        }

        return error == ErrorCode.None;
    }

    public void Dispose()
    {
        lock (_channels)
        {
            _isDisposed = true;
            foreach (IRpcChannel channel in _channels.Values)
            {
                channel.Dispose();
            }
        }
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
                _ => new IOException(ErrorCodes.KafkaName(error)),
            };
        }
    }

    private static List<SchemaRecord> RecordsOf(ReadOnlySpan<byte> bytes, ref long offset)
    {
        List<SchemaRecord> records = [];
        for (RecordBatchEnumerator batches = new(bytes); batches.MoveNext();)
        {
            RecordBatchView batch = batches.Current;
            using RecordReader reader = new(batch, MaxDecompressedBytes);
            while (!batch.IsControl && reader.MoveNext())
            {
                ref readonly RecordView record = ref reader.Current;
                if (record.Offset >= offset)
                {
                    records.Add(new SchemaRecord(record.Key.ToArray(), record.HasValue ? record.Value.ToArray() : null)
                    {
                        Offset = record.Offset,
                        TimestampMs = record.Timestamp,
                        MaxIds = MaxIdsOf(record),
                    });
                }
            }

            offset = reader.Error == RecordErrorKind.None
                ? batch.NextOffset
                : throw new RegistryException(50001, $"Cannot read _schemas at offset {offset}: {reader.Error}");
        }

        return records;
    }

    private static byte[]? MaxIdsOf(in RecordView record)
    {
        RecordHeaderEnumerator headers = record.Headers;
        return headers.MoveNext() && headers.Current.KeyText == MaxIdsHeader ? headers.Current.Value.ToArray() : null;
    }

    /// <summary>Returns null if the offset is outside the log.</summary>
    private async Task<SchemaPage?> FetchAsync(TopicImage topic, long offset, bool isRestart)
    {
        FetchRequest.FetchPartition partition = new()
        {
            CurrentLeaderEpoch = topic.Partitions[0].LeaderEpoch,
            FetchOffset = offset,
            PartitionMaxBytes = FetchBytes,
        };
        using RpcResult result = await CallAsync(topic.Partitions[0].Leader, new FetchRequest
        {
            MaxBytes = FetchBytes,
            Topics = [new() { Topic = topic.Name, TopicId = topic.Id, Partitions = [partition] }],
        });
        var response = (FetchResponse)result.Response!;
        Check(response.ErrorCode);
        FetchResponse.PartitionData data = response.Responses is [{ Partitions: [var only] }]
            ? only
            : throw new IOException("the fetch was throttled");
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            return null;
        }

        Check(data.ErrorCode);
        long next = offset;
        List<SchemaRecord> records = RecordsOf((data.Records ?? default).Span, ref next);
        return next > offset || offset >= data.HighWatermark
            ? new SchemaPage(topic.Id.ToString(), records, next, data.HighWatermark, isRestart)
            : throw new IOException($"the leader returned no records at offset {offset}");
    }

    private async Task<long> OffsetAsync(TopicImage topic, long timestamp)
    {
        int epoch = topic.Partitions[0].LeaderEpoch;
        using RpcResult result = await CallAsync(topic.Partitions[0].Leader, new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics =
            [
                new() { Name = topic.Name, Partitions = [new() { Timestamp = timestamp, CurrentLeaderEpoch = epoch }] },
            ],
        });
        var found = ((ListOffsetsResponse)result.Response!).Topics[0].Partitions[0];
        Check(found.ErrorCode);
        return found.Offset;
    }

    private async Task CreateAsync()
    {
        var brokers = node.Image.Cluster.Brokers;
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = SchemasTopic.Name,
            NumPartitions = 1,
            ReplicationFactor = (short)Math.Max(
                Math.Min(WantedReplicas, brokers.Count), node.Config.GetInt("default.replication.factor")),
            Configs =
            [
                new() { Name = "cleanup.policy", Value = "compact" },
                new() { Name = "unclean.leader.election.enable", Value = "false" },
            ],
        };
        using RpcResult result = await CallAsync(
            node.Config.IsBroker ? node.Config.NodeId : brokers.Values.FirstOrDefault(one => !one.IsFenced)?.Id ?? -1,
            new CreateTopicsRequest { Topics = [topic], TimeoutMs = ServerTimeoutMs });
        ErrorCode error = ((CreateTopicsResponse)result.Response!).Topics[0].ErrorCode;
        Check(error == ErrorCode.TopicAlreadyExists ? ErrorCode.None : error);
    }

    private async Task<RpcResult> CallAsync(int broker, IApiMessage request)
    {
        TaskCompletionSource<RpcResult> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ChannelTo(broker, request is FetchRequest).Send(request, request.HighestVersion, CallTimeout, done.SetResult);
        RpcResult result = await done.Task;
        if (result.Status == RpcStatus.Ok)
        {
            return result;
        }

        result.Dispose();
        throw new IOException($"broker {broker} cannot be reached ({result.Status})");
    }

    // Reads have their own connection, so that they do not wait behind a write.
    private IRpcChannel ChannelTo(int broker, bool isRead)
    {
        PeerEndpoint target = node.Image.Cluster.Broker(broker) is { } registered
            && registered.Listeners.TryGetValue(node.Config.InterBrokerListener, out var listener)
                ? new PeerEndpoint(broker, listener.Host, listener.Port)
                : throw new IOException("it has no leader");
        lock (_channels)
        {
            return _isDisposed ? throw new RegistryException(50001, "This node is shutting down")
                : _channels.TryGetValue((target, isRead), out IRpcChannel? channel) ? channel
                : _channels[(target, isRead)] = transport.Open(target, "schema-registry");
        }
    }
}
