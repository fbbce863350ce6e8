using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>An in-memory model of three brokers and one topic, with only the protocol's guarantees and seeded
/// faults.</summary>
internal sealed class ModelCluster : IConnector
{
    public const string Topic = "t";

    private readonly Lock _gate = new();
    private readonly Random _random;
    private readonly ModelPartition[] _partitions;
    private readonly bool _faulty;
    private long _nextProducerId = 1000;

    public ModelCluster(int seed, int partitions, bool faulty, int transactionVersion = 2)
    {
        _random = new Random(seed);
        _faulty = faulty;
        _partitions =
        [
            .. Enumerable.Range(0, partitions).Select(index => new ModelPartition { Leader = (index % 3) + 1 }),
        ];
        Transactions = new ModelTransactions(
            transactionVersion, _partitions, () => _faulty ? _random.Next(100) : 100);
    }

    public ModelTransactions Transactions { get; }

    /// <summary>The number of partitions that the metadata lists.</summary>
    public int VisiblePartitions { get; set; } = int.MaxValue;

    public int MaxMessageBytes { get; set; } = int.MaxValue;

    /// <summary>The first byte of the values that make a batch invalid, or null.</summary>
    public char? InvalidMark { get; set; }

    public ErrorCode InvalidError { get; set; } = ErrorCode.InvalidRecord;

    /// <summary>The number of coming requests that break their connection.</summary>
    public int LostRequests { get; set; }

    /// <summary>Runs before each request is handled.</summary>
    public Action<IApiMessage>? OnRequest { get; set; }

    /// <summary>Returns the response of a broker in place of the model's, or null.</summary>
    public Func<int, IApiMessage, IApiMessage?>? Respond { get; set; }

    /// <summary>The highest version of CreateTopics.</summary>
    public short CreateTopicsVersion { get; set; } = short.MaxValue;

    /// <summary>Returns true for a request that finds no connection.</summary>
    public Func<IApiMessage, bool>? IsUnreachable { get; set; }

    /// <summary>Stands for the pooled buffer of each response.</summary>
    public IDisposable? ResponseBuffer { get; set; }

    /// <summary>The broker that handled the latest request.</summary>
    public int LastBroker { get; private set; }

    public static Uuid TopicId { get; } = new(7, 7);

    public IReadOnlyList<ModelPartition> Partitions => _partitions;

    public ClientRuntime Runtime => new(
        this, TimeProvider.System, 5, TaskCreationOptions.RunContinuationsAsynchronously,
        static loop => Task.Run(loop));

    public IBrokerChannel Open(BrokerAddress address) => new ModelChannel(this, address);

    /// <summary>Returns a broker's response, or null to break the connection.</summary>
    public IApiMessage? Handle(int brokerId, IApiMessage request)
    {
        lock (_gate)
        {
            LastBroker = brokerId;
            OnRequest?.Invoke(request);
            if (LostRequests > 0)
            {
                LostRequests--;
                return null;
            }

            return Respond?.Invoke(brokerId, request) ?? request switch
            {
                MetadataRequest => Metadata(),
                InitProducerIdRequest { TransactionalId: not null } init => Transactions.Init(init),
                CreatePartitionsRequest => new CreatePartitionsResponse { Results = [new() { Name = Topic }] },
                ApiVersionsRequest => Transactions.Features(),
                FindCoordinatorRequest find => Transactions.Find(find),
                AddPartitionsToTxnRequest add => Transactions.Add(add),
                AddOffsetsToTxnRequest add => Transactions.AddOffsets(add),
                TxnOffsetCommitRequest commit => Transactions.CommitOffsets(commit),
                EndTxnRequest end => Transactions.EndTxn(end),
                InitProducerIdRequest => new InitProducerIdResponse { ProducerId = _nextProducerId++ },
                ProduceRequest produce => Produce(brokerId, produce),
                FetchRequest fetch => Fetch(brokerId, fetch),
                ListOffsetsRequest list => ListOffsets(list),
                OffsetForLeaderEpochRequest epochs => Epochs(epochs),
                _ => throw new InvalidOperationException($"the model does not know {request.Key}"),
            };
        }
    }

    /// <summary>Moves leadership to another broker in the next epoch.</summary>
    public void MoveLeader(int partition)
    {
        lock (_gate)
        {
            ModelPartition moved = _partitions[partition];
            moved.EpochEnds[moved.Epoch++] = moved.EndOffset;
            moved.Leader = (moved.Leader % 3) + 1;
        }
    }

    private MetadataResponse Metadata()
    {
        MetadataResponse response = new() { ClusterId = "model", ControllerId = 1 };
        for (int id = 1; id <= 3; id++)
        {
            response.Brokers.Add(new MetadataResponse.MetadataResponseBroker
            {
                NodeId = id,
                Host = "broker",
                Port = id,
            });
        }

        MetadataResponse.MetadataResponseTopic topic = new() { Name = Topic, TopicId = TopicId };
        for (int i = 0; i < Math.Min(_partitions.Length, VisiblePartitions); i++)
        {
            topic.Partitions.Add(new MetadataResponse.MetadataResponsePartition
            {
                PartitionIndex = i,
                LeaderId = _partitions[i].Leader,
                LeaderEpoch = _partitions[i].Epoch,
                ReplicaNodes = [1, 2, 3],
                IsrNodes = [1, 2, 3],
            });
        }

        response.Topics.Add(topic);
        return response;
    }

    private ProduceResponse? Produce(int brokerId, ProduceRequest request)
    {
        int draw = _faulty ? _random.Next(100) : 100;
        if (draw < 8)
        {
            return null; // request lost
        }

        ProduceResponse response = new();
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            ProduceResponse.TopicProduceResponse topicResponse = new() { Name = Topic, TopicId = TopicId };
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                topicResponse.PartitionResponses.Add(Append(brokerId, data, request.TransactionalId));
            }

            response.Responses.Add(topicResponse);
        }

        return draw < 16 ? null : response; // response lost
    }

    private ProduceResponse.PartitionProduceResponse Append(
        int brokerId, ProduceRequest.PartitionProduceData data, string? transactionalId)
    {
        ModelPartition partition = _partitions[data.Index];
        int draw = _faulty ? _random.Next(100) : 100;
        if (draw < 4)
        {
            partition.Leader = (partition.Leader % 3) + 1;
            partition.Epoch++;
        }

        ProduceResponse.PartitionProduceResponse response = new() { Index = data.Index };
        if (partition.Leader != brokerId)
        {
            response.ErrorCode = ErrorCode.NotLeaderOrFollower;
            if (draw % 2 == 0)
            {
                response.CurrentLeader = new ProduceResponse.LeaderIdAndEpoch
                {
                    LeaderId = partition.Leader,
                    LeaderEpoch = partition.Epoch,
                };
            }

            return response;
        }

        if (draw is >= 4 and < 9)
        {
            response.ErrorCode = ErrorCode.NotEnoughReplicas;
            return response;
        }

        if (transactionalId is not null
            && Transactions.MayAppend(transactionalId, data.Index) is not ErrorCode.None and var error)
        {
            response.ErrorCode = error;
            return response;
        }

        response.RecordErrors.AddRange(InvalidMark is { } mark ? ModelPartition.Marked(data.Records!.Value, mark) : []);
        if (response.RecordErrors.Count > 0)
        {
            response.ErrorCode = InvalidError;
            return response;
        }

        (response.ErrorCode, response.BaseOffset) = data.Records!.Value.Length > MaxMessageBytes
            ? (ErrorCode.MessageTooLarge, -1)
            : partition.Append(data.Records.Value.Span);
        if (draw is >= 9 and < 14 && response.ErrorCode == ErrorCode.None)
        {
            response.ErrorCode = ErrorCode.NotEnoughReplicasAfterAppend;
        }

        return response;
    }

    private FetchResponse Fetch(int brokerId, FetchRequest request)
    {
        FetchResponse response = new(); // without a session
        FetchResponse.FetchableTopicResponse topicResponse = new() { Topic = Topic, TopicId = TopicId };
        foreach (FetchRequest.FetchPartition wanted in request.Topics.SelectMany(topic => topic.Partitions))
        {
            topicResponse.Partitions.Add(_partitions[wanted.Partition].Read(brokerId, wanted));
        }

        response.Responses.Add(topicResponse);
        return response;
    }

    private ListOffsetsResponse ListOffsets(ListOffsetsRequest request)
    {
        ListOffsetsResponse response = new();
        ListOffsetsResponse.ListOffsetsTopicResponse topicResponse = new() { Name = Topic };
        foreach (ListOffsetsRequest.ListOffsetsPartition wanted in request.Topics.SelectMany(topic => topic.Partitions))
        {
            ModelPartition partition = _partitions[wanted.PartitionIndex];
            topicResponse.Partitions.Add(new ListOffsetsResponse.ListOffsetsPartitionResponse
            {
                PartitionIndex = wanted.PartitionIndex,
                Offset = wanted.Timestamp == -2 ? partition.StartOffset : partition.EndOffset,
                LeaderEpoch = partition.Epoch,
            });
        }

        response.Topics.Add(topicResponse);
        return response;
    }

    private OffsetForLeaderEpochResponse Epochs(OffsetForLeaderEpochRequest request)
    {
        OffsetForLeaderEpochResponse response = new();
        OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult topicResponse = new() { Topic = Topic };
        foreach (var wanted in request.Topics.SelectMany(topic => topic.Partitions))
        {
            topicResponse.Partitions.Add(new OffsetForLeaderEpochResponse.EpochEndOffset
            {
                Partition = wanted.Partition,
                LeaderEpoch = wanted.LeaderEpoch,
                EndOffset = _partitions[wanted.Partition].EpochEnds.GetValueOrDefault(
                    wanted.LeaderEpoch, _partitions[wanted.Partition].EndOffset),
            });
        }

        response.Topics.Add(topicResponse);
        return response;
    }
}
