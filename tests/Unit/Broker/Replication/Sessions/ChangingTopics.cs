using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Sessions;

/// <summary>Two topics on three brokers, and the changes that their readers must learn of.</summary>
internal sealed class ChangingTopics
{
    public const string Reader = "User:reader";

    private const string Payments = "payments";
    private const int PartitionsOfEach = 3;
    private const int SettleMs = 30;
    private const sbyte TopicResource = 2;
    private const sbyte Read = 3;
    private const sbyte Allow = 3;

    private readonly Prng _random;
    private readonly HashSet<string> _readable = [];
    private readonly List<(TopicPartition Partition, long Producer)> _openTransactions = [];
    private long _producers;
    private int? _fenced;

    public ChangingTopics(Prng random)
    {
        _random = random;
        Create(Orders.Name);
        Create(Payments);
        ToggleAcl(Orders.Name);
        ToggleAcl(Payments);
    }

    public static TopicPartition[] All { get; } =
    [
        .. from topic in (string[])[Orders.Name, Payments]
           from index in Enumerable.Range(0, PartitionsOfEach)
           select new TopicPartition(topic, index),
    ];

    // The long lag time puts off the periodic scan of a session, which would hide a change that it was not told of.
    public ManualCluster Cluster { get; } = new(
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
        "transaction.partition.verification.enable=false", "replica.lag.time.max.ms=100000000",
        "replica.fetch.wait.max.ms=20");

    public TopicsImage Image => Cluster.Nodes[1].Image.Topics;

    public void ChangeAnAcl() => ToggleAcl(All[_random.Below(All.Length)].Topic);

    public void Change()
    {
        TopicPartition partition = All[_random.Below(All.Length)];
        Action change = _random.Below(12) switch
        {
            < 3 => () => Append(partition, null),
            < 6 => () => BeginTransaction(partition),
            < 7 when _openTransactions.Count > 0 => EndTransaction,
            < 9 => () => DeleteRecords(partition),
            < 11 => () => Elect(partition),
            _ => DeleteOrCreate,
        };
        change();
        Cluster.Advance(SettleMs);
    }

    private int LeaderOf(TopicPartition partition) =>
        Math.Max(1, Image.Partition(partition.Topic, partition.Partition)?.Leader ?? 1);

    private void Append(TopicPartition partition, RecordBatchOptions? options)
    {
        ProduceRequest request = new() { Acks = 1, TransactionalId = options is null ? null : "tx" };
        request.TopicData.Add(new()
        {
            Name = partition.Topic,
            PartitionData = [new() { Index = partition.Partition, Records = Orders.Batch(1, options) }],
        });
        Cluster.Call<ProduceResponse>(request, LeaderOf(partition), version: 11);
    }

    private void BeginTransaction(TopicPartition partition)
    {
        _openTransactions.Add((partition, ++_producers));
        Append(
            partition, new() { ProducerId = _producers, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true });
    }

    private void EndTransaction()
    {
        (TopicPartition partition, long producer) = _openTransactions[0];
        _openTransactions.RemoveAt(0);
        WriteTxnMarkersRequest.WritableTxnMarker marker = new()
        {
            ProducerId = producer,
            TransactionResult = _random.Below(2) == 0,
            Topics = [new() { Name = partition.Topic, PartitionIndexes = [partition.Partition] }],
        };
        Cluster.Connect(LeaderOf(partition))
            .Send<WriteTxnMarkersResponse>(new WriteTxnMarkersRequest { Markers = [marker] });
    }

    private void DeleteRecords(TopicPartition partition)
    {
        DeleteRecordsRequest request = new();
        request.Topics.Add(new()
        {
            Name = partition.Topic,
            Partitions = [new() { PartitionIndex = partition.Partition, Offset = -1 }],
        });
        Cluster.Connect(LeaderOf(partition)).Send<DeleteRecordsResponse>(request);
    }

    private void Elect(TopicPartition partition)
    {
        if (_fenced is { } fenced)
        {
            _fenced = null;
            Cluster.Run(() => Cluster.Nodes[fenced].SetOperatorFence(false));
            Cluster.AdvanceUntil(() => !Cluster.Nodes[1].Image.Cluster.Broker(fenced)!.IsFenced);
        }
        else
        {
            Cluster.Fence((_fenced = LeaderOf(partition)).Value);
        }
    }

    private void DeleteOrCreate()
    {
        if (Image.TryGet(Payments, out _))
        {
            Cluster.Call<DeleteTopicsResponse>(
                new DeleteTopicsRequest { Topics = [new() { Name = Payments }], TimeoutMs = Orders.TimeoutMs });
        }
        else
        {
            Create(Payments);
        }
    }

    private void Create(string name)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        for (int i = 0; i < PartitionsOfEach; i++)
        {
            topic.Assignments.Add(new() { PartitionIndex = i, BrokerIds = [1, 2, 3] });
        }

        CreateTopicsRequest request = new() { TimeoutMs = Orders.TimeoutMs, Topics = [topic] };
        Assert.Equal(ErrorCode.None, Cluster.Call<CreateTopicsResponse>(request).Topics[0].ErrorCode);
    }

    private void ToggleAcl(string topic)
    {
        if (_readable.Remove(topic))
        {
            DeleteAclsRequest.DeleteAclsFilter filter = new()
            {
                ResourceTypeFilter = TopicResource,
                ResourceNameFilter = topic,
                PrincipalFilter = Reader,
                HostFilter = "*",
                Operation = Read,
                PermissionType = Allow,
            };
            Cluster.Call<DeleteAclsResponse>(new DeleteAclsRequest { Filters = [filter] });
        }
        else
        {
            _readable.Add(topic);
            CreateAclsRequest.AclCreation acl = new()
            {
                ResourceType = TopicResource,
                ResourceName = topic,
                Principal = Reader,
                Host = "*",
                Operation = Read,
                PermissionType = Allow,
            };
            Cluster.Call<CreateAclsResponse>(new CreateAclsRequest { Creations = [acl] });
        }

        Cluster.AdvanceUntil(() => Cluster.Nodes.TrueForAll(node => node.Image.Acls.Entries.Count == _readable.Count));
    }
}
