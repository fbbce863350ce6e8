using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Tests.Unit.Broker;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>Broker 0 can hold ten partitions, and broker 1 names no limit.</summary>
public sealed class PartitionLimitTests
{
    private readonly ControllerBench _bench =
        ControllerBench.WithBrokers(2, options => options with { InternalTopics = ["__own"] });

    public PartitionLimitTests() => SetLimit(10);

    private int Held => _bench.Image.Topics.ReplicasOn(0);

    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, 0)]
    public void CreateTopics_SumIsAboveTheLimit_RefusesWhatDoesNotFit(bool validateOnly, int held)
    {
        CreateTopicsResponse response = _bench.Call<CreateTopicsResponse>(
            new CreateTopicsRequest
            {
                Topics = [Topic("a", 6), Topic("b", 5), Topic("c", 4)],
                ValidateOnly = validateOnly,
            },
            7);

        Assert.Equal(
            [ErrorCode.None, ErrorCode.PolicyViolation, ErrorCode.None], response.Topics.Select(one => one.ErrorCode));
        Assert.Matches("it has 6, and its limit is 10.*max.broker.partitions", response.Topics[1].ErrorMessage);
        Assert.Equal(held, Held);
    }

    [Theory]
    [InlineData(10, ErrorCode.None, 10)]
    [InlineData(11, ErrorCode.PolicyViolation, 6)]
    public void CreatePartitions_AnyCount_StaysWithinTheLimit(int count, ErrorCode error, int held)
    {
        _bench.CreateTopic("a", 6, 2);
        CreatePartitionsRequest request =
            new() { TimeoutMs = 1000, Topics = [new() { Name = "a", Count = count, Assignments = null }] };

        Assert.Equal(error, _bench.Call<CreatePartitionsResponse>(request, 3).Results[0].ErrorCode);
        Assert.Equal(held, Held);
    }

    [Fact]
    public void Reassignment_InProgress_TakesRoomUntilItIsCancelled()
    {
        _bench.CreateTopic("a", 9, 2);
        _bench.CreateTopicOn("b", 1);
        _bench.CreateTopicOn("c", 1);

        Assert.Equal(ErrorCode.None, Move("b", [0]));
        Assert.Equal(ErrorCode.PolicyViolation, Move("c", [0]));
        Assert.Equal(ErrorCode.None, Move("b", null));
        Assert.Equal(ErrorCode.None, Move("c", [0]));
    }

    [Fact]
    public void Restore_AboveTheLimit_CreatesNothing()
    {
        MirrorChangeData change = new()
        {
            Kind = (sbyte)MirrorChange.CreateTopics,
            Owner = "restore",
            IsRestore = true,
            Body = VersionPrefixCodec.Encode(new CreateTopicsRequest { Topics = [Topic("a", 6), Topic("b", 5)] }, 7),
        };

        TaggedFields? result = _bench.Call<AssignReplicasToDirsResponse>(
            new AssignReplicasToDirsRequest { UnknownTags = OwnMessages.MirrorChange.ToFields(change) }).UnknownTags;

        Assert.Equal(ErrorCode.PolicyViolation, OwnMessages.MirrorChange.Response.Read(result)!.ErrorCode);
        Assert.Equal(0, Held);
    }

    [Fact]
    public void Broker_AboveItsLimit_RegistersAndShrinks()
    {
        _bench.CreateTopic("a", 10, 2);
        SetLimit(3);

        _bench.CreateTopicOn("elsewhere", 1);
        Assert.Equal(ErrorCode.None, Move("a", [1, 0]));
        Assert.Equal(ErrorCode.None, Move("a", [1]));
        Assert.Equal(9, Held);
        _bench.Call<DeleteTopicsResponse>(new DeleteTopicsRequest { TopicNames = ["a"], TimeoutMs = 1000 }, 5);
        Assert.Equal(ErrorCode.None, _bench.CreateTopic("b", 3, 2).ErrorCode);
    }

    [Theory]
    [InlineData("__own", 50, ErrorCode.None)]
    [InlineData("__own", 5000, ErrorCode.PolicyViolation)]
    [InlineData("__other", 50, ErrorCode.PolicyViolation)]
    public void InternalTopic_OfAUsualSize_IsExempt(string name, int partitions, ErrorCode error) =>
        Assert.Equal(error, _bench.CreateTopic(name, partitions, 2).ErrorCode);

    [Fact]
    public void Health_AtFourFifths_NamesTheBroker()
    {
        _bench.CreateTopic("a", 7, 2);
        Assert.Empty(CapacityHealth.Reasons(_bench.Image));

        _bench.CreateTopic("b", 1, 2);
        Assert.Equal(["0"], Assert.Single(CapacityHealth.Reasons(_bench.Image)).Examples);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Cluster_WithTheKey_LimitsAutomaticTopicsAndServesGroups(int limit, bool isCreated)
    {
        ManualCluster cluster = new ManualCluster($"kraftsharp.max.broker.partitions={limit}").WithOrders();

        cluster.Call<MetadataResponse>(
            new MetadataRequest { Topics = [new() { Name = "new" }], AllowAutoTopicCreation = true });

        Assert.InRange(cluster.Coordinator("group"), 1, 3);
        Assert.Equal(isCreated, cluster.Nodes[0].Image.Topics.TryGet("new", out _));
    }

    private static CreateTopicsRequest.CreatableTopic Topic(string name, int partitions) =>
        new() { Name = name, NumPartitions = partitions, ReplicationFactor = 2 };

    private void SetLimit(int limit)
    {
        BrokerRegistrationRequest request = ControllerBench.Registration(0, 1);
        request.Features.Add(PartitionLimit.ToFeature(limit));
        Assert.Equal(ErrorCode.None, _bench.Call<BrokerRegistrationResponse>(request, 4).ErrorCode);
    }

    private ErrorCode Move(string topic, List<int>? replicas)
    {
        AlterPartitionReassignmentsRequest request = new()
        {
            Topics = [new() { Name = topic, Partitions = [new() { Replicas = replicas }] }],
        };
        return _bench.Call<AlterPartitionReassignmentsResponse>(request).Responses[0].Partitions[0].ErrorCode;
    }
}
