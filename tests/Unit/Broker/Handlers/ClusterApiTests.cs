using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

/// <summary>The APIs that inspect and change brokers and controllers.</summary>
public sealed class ClusterApiTests
{
    private readonly ManualCluster _cluster = new ManualCluster("log.dirs=/a,/b").WithOrders();

    [Fact]
    public void AlterReplicaLogDirs_OtherDirectory_MovesTheLogAsDescribeLogDirsShows()
    {
        _cluster.Connect().Produce();
        string target = _cluster.Log(1).Directory.StartsWith("/a", StringComparison.Ordinal) ? "/b" : "/a";

        Assert.Equal(ErrorCode.LogDirNotFound, MoveTo("/c"));
        Assert.Equal(ErrorCode.None, MoveTo(target));
        _cluster.Advance(1000);

        var used = _cluster.Call<DescribeLogDirsResponse>(new DescribeLogDirsRequest { Topics = null }).Results
            .Single(directory => directory.Topics.Count > 0);
        Assert.Equal((target, Orders.Batch().Length), (used.LogDir, used.Topics[0].Partitions[0].PartitionSize));
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 3)]
    public void DescribeCluster_FencedBroker_IsListedOnlyOnRequest(bool includeFenced, int brokers)
    {
        _cluster.Fence(3);
        DescribeClusterRequest request = new() { IncludeFencedBrokers = includeFenced };

        Assert.Equal(brokers, _cluster.Call<DescribeClusterResponse>(request).Brokers.Count);
    }

    [Fact]
    public void DescribeQuorum_SentToABroker_IsForwardedToTheController()
    {
        DescribeQuorumRequest request = new();
        request.Topics.Add(new() { TopicName = "__cluster_metadata", Partitions = [new()] });

        var quorum = _cluster.Call<DescribeQuorumResponse>(request).Topics[0].Partitions[0];

        Assert.Equal(0, quorum.CurrentVoters.Single().ReplicaId);
        Assert.Equal([1, 2, 3], quorum.Observers.Select(observer => observer.ReplicaId).Order());
    }

    [Fact]
    public void Envelope_WithoutAPrincipal_IsRejected()
    {
        var response = _cluster.Call<EnvelopeResponse>(new EnvelopeRequest { RequestPrincipal = null }, node: 0);

        Assert.Equal(ErrorCode.PrincipalDeserializationFailure, response.ErrorCode);
    }

    [Theory]
    [InlineData("78", 1, ErrorCode.InvalidRequest)]
    [InlineData("78", 4, ErrorCode.UnsupportedVersion)]
    [InlineData("0003000100000001ffff", 4, ErrorCode.InvalidRequest)]
    [InlineData("0013000400000001ffff", 4, ErrorCode.UnsupportedVersion)]
    [InlineData("0013006400000001ffff00", 16, ErrorCode.UnsupportedVersion)]
    [InlineData("0713000400000001ffff00", 4, ErrorCode.UnsupportedVersion)]
    public void Envelope_MalformedContent_GetsKafkasError(string hex, int addressBytes, ErrorCode expected)
    {
        EnvelopeRequest envelope = new()
        {
            RequestData = Convert.FromHexString(hex),
            RequestPrincipal = PrincipalCodec.Encode("User:a", isToken: false),
            ClientHostAddress = new byte[addressBytes],
        };

        Assert.Equal(expected, _cluster.Call<EnvelopeResponse>(envelope, node: 0).ErrorCode);
    }

    [Fact]
    public void ControllerRegistration_ThenUnregisterController_AddsAndRemovesIt()
    {
        ControllerRegistrationRequest request = new() { ControllerId = 9 };
        request.Listeners.Add(new() { Name = "CONTROLLER", Host = "node-9", Port = 9092 });
        _cluster.Call<ControllerRegistrationResponse>(request, node: 0);
        Assert.Equal([0, 9], _cluster.Nodes[0].Image.Cluster.Controllers.Keys);

        _cluster.Call<UnregisterControllerResponse>(new UnregisterControllerRequest { ControllerId = 9 });
        Assert.Equal([0], _cluster.Nodes[0].Image.Cluster.Controllers.Keys);
    }

    [Fact]
    public void ListConfigResources_TypeTopic_ListsTheTopics()
    {
        ListConfigResourcesRequest request = new() { ResourceTypes = [2] };

        var resources = _cluster.Call<ListConfigResourcesResponse>(request).ConfigResources;

        Assert.Equal(Orders.Name, resources.Single().ResourceName);
    }

    [Fact]
    public void StreamsGroupTopologyDescriptionUpdate_WithoutAPlugin_IsUnsupported()
    {
        var response = _cluster.Call<StreamsGroupTopologyDescriptionUpdateResponse>(
            new StreamsGroupTopologyDescriptionUpdateRequest { GroupId = "g" });

        Assert.Equal(ErrorCode.UnsupportedVersion, response.ErrorCode);
    }

    [Fact]
    public void QuorumRequests_FromAnotherCluster_AreInconsistentClusterId()
    {
        const string Other = "other-cluster";
        ErrorCode[] errors =
        [
            _cluster.Call<EndQuorumEpochResponse>(new EndQuorumEpochRequest { ClusterId = Other }, 0).ErrorCode,
            _cluster.Call<FetchSnapshotResponse>(new FetchSnapshotRequest { ClusterId = Other }, 0).ErrorCode,
            _cluster.Call<AddRaftVoterResponse>(new AddRaftVoterRequest { ClusterId = Other }, 0).ErrorCode,
            _cluster.Call<RemoveRaftVoterResponse>(new RemoveRaftVoterRequest { ClusterId = Other }, 0).ErrorCode,
            _cluster.Call<UpdateRaftVoterResponse>(new UpdateRaftVoterRequest { ClusterId = Other }, 0).ErrorCode,
        ];

        Assert.All(errors, error => Assert.Equal(ErrorCode.InconsistentClusterId, error));
    }

    private ErrorCode MoveTo(string path) => _cluster.Call<AlterReplicaLogDirsResponse>(new AlterReplicaLogDirsRequest
    {
        Dirs = [new() { Path = path, Topics = [new() { Name = Orders.Name, Partitions = [0] }] }],
    }).Results[0].Partitions[0].ErrorCode;
}
