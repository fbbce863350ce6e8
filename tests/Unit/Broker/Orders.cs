using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Broker;

/// <summary>The topic "orders" of the broker's example tests, and short forms of the requests for it.</summary>
internal static class Orders
{
    public const string Name = "orders";
    public const short AcksAll = -1;
    public const int TimeoutMs = 5000;

    /// <summary>Creates the topic on brokers 1 to <paramref name="replicas"/>. Broker 1 leads.</summary>
    /// <param name="config">Topic configs as key=value, with spaces between them.</param>
    public static ManualCluster WithOrders(
        this ManualCluster cluster, string? config = null, int partitions = 1, int replicas = 3)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = Name, NumPartitions = -1, ReplicationFactor = -1 };
        for (int i = 0; i < partitions; i++)
        {
            topic.Assignments.Add(new() { PartitionIndex = i, BrokerIds = [.. Enumerable.Range(1, replicas)] });
        }

        foreach (string[] pair in config?.Split(' ').Select(one => one.Split('=')) ?? [])
        {
            topic.Configs.Add(new() { Name = pair[0], Value = pair[1] });
        }

        CreateTopicsRequest request = new() { TimeoutMs = TimeoutMs, Topics = [topic] };
        Assert.Equal(ErrorCode.None, cluster.Call<CreateTopicsResponse>(request).Topics[0].ErrorCode);
        cluster.Advance(2500); // A new leader keeps the polls of its followers short for two seconds.
        return cluster;
    }

    /// <summary>Reassigns a partition to the brokers 1 and 2.</summary>
    public static void AddReplica(this ManualCluster cluster, int partition) =>
        cluster.Call<AlterPartitionReassignmentsResponse>(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = Name, Partitions = [new() { PartitionIndex = partition, Replicas = [1, 2] }] }],
        });

    public static PartitionLog Log(this ManualCluster cluster, int broker, int partition = 0) =>
        cluster.Nodes[broker].Replicas!.Get(new TopicPartition(Name, partition))!.Log;

    /// <summary>Builds a batch of one record.</summary>
    public static byte[] Batch(int valueBytes = 1, RecordBatchOptions? options = null)
    {
        using RecordBatchBuilder builder = new(options);
        builder.Append(0, null, new byte[valueBytes]);
        return builder.Build().ToArray();
    }

    public static byte[] ZstdBatch(int valueBytes) => Batch(valueBytes, new() { Compression = CompressionCodec.Zstd });

    public static Pending<ProduceResponse> Produce(
        this ManualConnection connection, byte[]? batch = null, short acks = AcksAll, int partition = 0,
        short version = 12, string? transactionalId = null)
    {
        ProduceRequest request = new() { Acks = acks, TimeoutMs = TimeoutMs, TransactionalId = transactionalId };
        request.TopicData.Add(
            new() { Name = Name, PartitionData = [new() { Index = partition, Records = batch ?? Batch() }] });
        return connection.Send<ProduceResponse>(request, version);
    }

    /// <summary>Builds a consumer's fetch with one offset for each partition from 0 on.</summary>
    public static FetchRequest From(params long[] offsets)
    {
        FetchRequest.FetchTopic topic = new() { Topic = Name };
        for (int i = 0; i < offsets.Length; i++)
        {
            topic.Partitions.Add(new() { Partition = i, FetchOffset = offsets[i], PartitionMaxBytes = 100_000 });
        }

        return new FetchRequest { MaxWaitMs = 500, MinBytes = 1, Topics = [topic] };
    }

    public static Pending<FetchResponse> Fetch(this ManualConnection connection, FetchRequest request) =>
        connection.Send<FetchResponse>(request, 12);

    /// <summary>Returns the only partition of a response that must have arrived.</summary>
    public static ProduceResponse.PartitionProduceResponse Result(this Pending<ProduceResponse> produce)
    {
        Assert.NotNull(produce.Response);
        return produce.Response.Responses.Single().PartitionResponses.Single();
    }

    /// <inheritdoc cref="Result(Pending{ProduceResponse})"/>
    public static FetchResponse.PartitionData Result(this Pending<FetchResponse> fetch)
    {
        Assert.NotNull(fetch.Response);
        return fetch.Response.Responses.Single().Partitions.Single();
    }

    /// <summary>Returns the base offsets of the fetched batches.</summary>
    public static List<long> Offsets(this FetchResponse.PartitionData data)
    {
        List<long> offsets = [];
        foreach (RecordBatchView batch in new RecordBatchEnumerator(data.Records.GetValueOrDefault().Span))
        {
            offsets.Add(batch.BaseOffset);
        }

        return offsets;
    }

    /// <summary>Commits offset 0 of the first partitions for a group without members.</summary>
    public static void CommitOffsets(this ManualConnection connection, string group, int partitions = 1)
    {
        OffsetCommitRequest request = new() { GroupId = group, Topics = [new() { Name = Name }] };
        for (int i = 0; i < partitions; i++)
        {
            request.Topics[0].Partitions.Add(new() { PartitionIndex = i });
        }

        OffsetCommitResponse response = connection.Send<OffsetCommitResponse>(request, 9).Await();
        Assert.Equal(ErrorCode.None, response.Topics[0].Partitions[0].ErrorCode);
    }

    /// <summary>Adds a member to a group of the consumer protocol.</summary>
    public static void JoinGroup(this ManualConnection connection, string group, string member = "m")
    {
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = group,
            MemberId = member,
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = [Name],
            TopicPartitions = [],
        };
        Assert.Equal(ErrorCode.None, connection.Send<ConsumerGroupHeartbeatResponse>(request).Await().ErrorCode);
    }

    /// <summary>Finds the coordinator of a group (0), a transaction (1) or a share partition (2).</summary>
    public static int Coordinator(this ManualCluster cluster, string key, sbyte keyType = 0)
    {
        FindCoordinatorRequest request = new() { KeyType = keyType, CoordinatorKeys = [key] };
        cluster.Call<FindCoordinatorResponse>(request); // Creates the coordinator's topic.
        cluster.Advance(1000);
        return cluster.Call<FindCoordinatorResponse>(request).Coordinators[0].NodeId;
    }
}
