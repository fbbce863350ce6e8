using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>Three brokers with the tiered topic "orders", whose segments hold four records of a known content.
/// </summary>
public abstract class TieredCase
{
    protected const int RoundMs = 100;
    protected const int PerSegment = TieredOrders.BatchesPerSegment;
    protected const int SegmentBytes = PerSegment * TieredOrders.BatchBytes;

    private const int ValueBytes = 1000;

    internal ManualCluster Cluster { get; private set; } = null!;

    internal StoreFaults Faults => Cluster.StoreFaults;

    /// <summary>The content of each offset that the log must have.</summary>
    protected List<byte> Written { get; } = [];

    protected PartitionRegistration State => Cluster.Nodes[0].Image.Topics.Partition(Orders.Name, 0)!;

    protected PartitionLog LeaderLog => Cluster.Log(State.Leader);

    internal PartitionTier Status => Cluster.Nodes[State.Leader].TierStats()!.Partitions().Single();

    /// <summary>The objects of segments in the store.</summary>
    protected List<ObjectEntry> Objects =>
        [.. Cluster.Store.Entries.Where(static entry => ObjectNames.TryParse(entry.Key, "", out _))];

    /// <summary>Returns the causes that the brokers report with a code of the health.</summary>
    protected string[] Causes(string code) =>
    [
        .. Cluster.Nodes.SelectMany(static node => node.Conditions.Read()).Where(one => one.Code == code)
            .Select(static one => one.Cause),
    ];

    /// <param name="configs">More lines of server.properties.</param>
    protected void StartNodes(params string[] configs) => Cluster = TieredOrders.Cluster(
        configs: ["rlmm.config.remote.log.metadata.topic.min.isr=1", .. configs]);

    /// <summary>Starts the nodes if need be, and creates the topic. Broker 1 leads.</summary>
    protected void Create(int replicas = 3, params string[] configs)
    {
        if (Cluster is null)
        {
            StartNodes();
        }

        Cluster!.WithTieredOrders(replicas: replicas);
        Configure(configs);
    }

    protected void Configure(params string[] configs)
    {
        IncrementalAlterConfigsRequest.AlterConfigsResource topic = new()
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = Orders.Name,
            Configs = [.. configs.Select(static line => line.Split('=', 2)).GroupBy(static pair => pair[0]).Select(
                static key => new IncrementalAlterConfigsRequest.AlterableConfig
                {
                    Name = key.Key,
                    Value = key.Last()[1],
                })],
        };
        Assert.Null(Cluster.Call<IncrementalAlterConfigsResponse>(
            new IncrementalAlterConfigsRequest { Resources = [topic] }).Responses[0].ErrorMessage);
        Cluster.Advance(RoundMs);
    }

    protected void Write(int records, byte content = 1)
    {
        for (int i = 0; i < records; i++)
        {
            using RecordBatchBuilder batch = new();
            batch.Append(0, null, Enumerable.Repeat(content, ValueBytes).ToArray());
            Assert.Equal(Written.Count, Send(batch.Build().ToArray()));
            Written.Add(content);
        }
    }

    /// <summary>Appends a batch with acks=all, and returns its offset.</summary>
    protected long Send(byte[] batch)
    {
        Pending<ProduceResponse> produce = Cluster.Connect(State.Leader).Produce(batch);
        produce.Await();
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
        return produce.Result().BaseOffset;
    }

    /// <summary>Waits until the replicas in sync hold only their active segment.</summary>
    protected void AwaitTiered() => Cluster.Tier();

    /// <summary>Reassigns the partition, and waits until the first replica leads.</summary>
    protected void Move(params int[] replicas)
    {
        Cluster.Call<AlterPartitionReassignmentsResponse>(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Replicas = [.. replicas] }] }],
        });
        Cluster.AdvanceUntil(() => State.Isr.Order().SequenceEqual(replicas.Order()));
        Elect(replicas[0]);
    }

    protected void Elect(int leader, bool isUnclean = false)
    {
        Cluster.Call<ElectLeadersResponse>(
            new ElectLeadersRequest
            {
                ElectionType = (sbyte)(isUnclean ? 1 : 0),
                TopicPartitions = [new() { Topic = Orders.Name, Partitions = [0] }],
            },
            leader);
        Cluster.AdvanceUntil(() => Cluster.Nodes[leader].Image.Topics.Partition(Orders.Name, 0)!.Leader == leader);
    }

    protected void DeleteTopic() => Cluster.Call<DeleteTopicsResponse>(
        new DeleteTopicsRequest { Topics = [new() { Name = Orders.Name }], TimeoutMs = Orders.TimeoutMs });

    /// <summary>Reads the whole log from its leader.</summary>
    protected void AssertReadsBack(long start = 0)
    {
        Assert.Equal(start, LeaderLog.LogStartOffset);
        List<byte> read = [];
        Cluster.AdvanceUntil(() =>
        {
            Pending<FetchResponse> fetch = Cluster.Connect(State.Leader).Fetch(Orders.From(start + read.Count));
            fetch.Await();
            Assert.Equal(ErrorCode.None, fetch.Result().ErrorCode);
            foreach (RecordBatchView batch in new RecordBatchEnumerator(fetch.Result().Records!.Value.Span))
            {
                Assert.Equal(start + read.Count, batch.BaseOffset);
                read.Add(batch.Bytes[^2]);
            }

            return start + read.Count >= Written.Count;
        });
        Assert.Equal(Written.Skip((int)start), read);
    }
}
