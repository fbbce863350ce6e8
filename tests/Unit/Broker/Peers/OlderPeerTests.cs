using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Driver.Wire;
using KRaftSharp.Quorum.Raft.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Peers;

/// <summary>A cluster with the API versions and the metadata.version of Kafka 3.4. Each request that its nodes send is
/// also encoded in all its other versions.</summary>
public sealed class OlderPeerTests
{
    private readonly ManualCluster _cluster;
    private readonly List<ApiKey> _sent = [];
    private readonly Dictionary<ApiKey, int> _oldestUsable = [];

    public OlderPeerTests() =>
        _cluster = new ManualCluster(NullLoggerFactory.Instance, [], asKafka34: Walk).WithOrders();

    [Fact]
    public void Requests_InAllTheirVersions_FailOnlyWhereTheSenderExpectsIt()
    {
        _cluster.Fence(3);
        _cluster.Run(() => _cluster.Nodes[3].SetOperatorFence(false));
        _cluster.AdvanceUntil(() => _cluster.Nodes[1].Image.Topics.Partition(Orders.Name, 0)!.Isr.Length == 3);
        CommitATransaction();
        Upgrade(17);
        _cluster.Advance(1000);
        WalkRaftRequests();
        Walk(new BrokerHeartbeatRequest { OfflineLogDirs = [new(1, 1)], CordonedLogDirs = [] }, 2);
        Walk(PeerMessages.ListOffsets([(Orders.Name, 0)], -1, 1), ListOffsetsRequest.HighestVersion);

        Assert.Equal(
            ["AddPartitionsToTxn 4", "AddRaftVoter 1", "Fetch 13"],
            _oldestUsable.Select(api => $"{api.Key} {api.Value}").Order(StringComparer.Ordinal));
        ApiKey[] ofNodes =
        [
            ApiKey.AllocateProducerIds, ApiKey.AlterPartition, ApiKey.AssignReplicasToDirs, ApiKey.BrokerRegistration,
            ApiKey.ControllerRegistration, ApiKey.Envelope, ApiKey.WriteTxnMarkers,
        ];
        Assert.Empty(ofNodes.Except(_sent));
    }

    [Fact]
    public void Requests_WithFieldsOfOnlySomeVersions_KeepTheirMeaning()
    {
        ProduceRequest produce = PeerMessages.Produce(
            _cluster.Nodes[1].Image.Topics.InNameOrder.First(), 0, Orders.Batch(), TimeSpan.FromSeconds(5));
        IApiMessage end = MessageOf(new RaftRequest.EndEpoch(1, 1, [new(3, default), new(2, default)]));
        IApiMessage preVote = MessageOf(new RaftRequest.Vote(1, new(1, default), null, default, IsPreVote: true));

        Assert.Equal(Orders.Name, ((ProduceRequest)OlderPeers.Lower(produce, 13, 12)!).TopicData[0].Name);
        Assert.Equal(
            [3, 2], ((EndQuorumEpochRequest)OlderPeers.Lower(end, 1, 0)!).Topics[0].Partitions[0].PreferredSuccessors);
        Assert.Null(OlderPeers.Lower(preVote, 2, 1));
    }

    [Fact]
    public void Directories_AreReportedOnlyAfterTheUpgrade_AndALastingErrorBacksOff()
    {
        Assert.DoesNotContain(ApiKey.AssignReplicasToDirs, _sent);

        Assert.Equal(ErrorCode.None, Upgrade(17));
        _cluster.Advance(10_000);

        Assert.InRange(_sent.Count(key => key == ApiKey.AssignReplicasToDirs), 3, 30);
    }

    [Fact]
    public void Forwarding_ClientIsNewerThanTheController_UsesTheControllersVersion()
    {
        DescribeQuorumRequest describe =
            new() { Topics = [new() { TopicName = MetadataLog.TopicName, Partitions = [new()] }] };
        AlterPartitionReassignmentsRequest guarded = new() { AllowReplicationFactorChange = false };

        var quorum = _cluster.Call<DescribeQuorumResponse>(describe);

        Assert.Equal((1, 0), (quorum.Topics[0].Partitions[0].CurrentVoters.Count, quorum.Nodes.Count));
        Assert.Equal(
            ErrorCode.UnsupportedVersion, _cluster.Call<AlterPartitionReassignmentsResponse>(guarded).ErrorCode);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Upgrade(999));
    }

    [Fact]
    public void Controller_AdvertisesEveryForwardedApi() => Assert.Empty(
        Enum.GetValues<ApiKey>().Where(BrokerApis.IsForwarded).Except(
            _cluster.Call<ApiVersionsResponse>(new ApiVersionsRequest(), 0, 0).ApiKeys
                .Select(api => (ApiKey)api.ApiKey)));

    [Fact]
    public void Scram_BeforeItsMetadataVersion_IsRefused()
    {
        AlterUserScramCredentialsRequest request = new() { Deletions = [new() { Name = "ann", Mechanism = 1 }] };

        var response = _cluster.Call<AlterUserScramCredentialsResponse>(request);

        Assert.Equal(ErrorCode.UnsupportedVersion, response.Results[0].ErrorCode);
    }

    private static IApiMessage MessageOf(RaftRequest request) => new OutgoingRequests(new RaftOptions
    {
        NodeId = 1,
        DirectoryId = new(1, 1),
        ClusterId = "cluster",
        Voters = VoterSet.Empty,
        OwnListeners = [new("CONTROLLER", "node-1", 9093)],
    }).ToMessage(2, request);

    private IApiMessage? Walk(IApiMessage request, short built)
    {
        _sent.Add(request.Key);
        for (short version = ApiTable.Get(request.Key)!.LowestVersion; version <= built; version++)
        {
            if (OlderPeers.Lower(request, built, version) is null)
            {
                _oldestUsable[request.Key] = Math.Max(_oldestUsable.GetValueOrDefault(request.Key), version + 1);
            }
        }

        return null;
    }

    private void WalkRaftRequests()
    {
        ReplicaKey key = new(1, new(1, 1));
        RaftRequest[] requests =
        [
            new RaftRequest.Vote(2, key, key, new(1, 1), IsPreVote: false), new RaftRequest.BeginEpoch(1, 1, key),
            new RaftRequest.EndEpoch(1, 1, [key]), new RaftRequest.FetchSnapshot(key, 1, new(1, 1), 1),
            new RaftRequest.AddVoter(key, [], AckWhenCommitted: false), new RaftRequest.RemoveVoter(key),
            new RaftRequest.UpdateVoter(1, key, [], 0, 1), RaftRequest.QueryVersions.Instance,
        ];
        Array.ForEach(requests, request => Walk(MessageOf(request), OutgoingRequests.MaxVersion(request)));
    }

    private ErrorCode Upgrade(short level) => _cluster.Call<UpdateFeaturesResponse>(new UpdateFeaturesRequest
    {
        FeatureUpdates = [new() { Feature = "metadata.version", MaxVersionLevel = level }],
    }).ErrorCode;

    private void CommitATransaction()
    {
        int coordinator = _cluster.Coordinator("tx", keyType: 1), leader = (coordinator % 3) + 1;
        AlterPartitionReassignmentsRequest move =
            new() { Topics = [new() { Name = Orders.Name, Partitions = [new() { Replicas = [leader] }] }] };
        _cluster.Call<AlterPartitionReassignmentsResponse>(move);
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        InitProducerIdResponse producer = new();
        _cluster.AdvanceUntil(() =>
            (producer = _cluster.Call<InitProducerIdResponse>(init, coordinator, 4)).ProducerId >= 0);
        (long id, short epoch) = (producer.ProducerId, producer.ProducerEpoch);
        AddPartitionsToTxnRequest add = new()
        {
            V3AndBelowTransactionalId = "tx",
            V3AndBelowProducerId = id,
            V3AndBelowProducerEpoch = epoch,
            V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
        };
        _cluster.Call<AddPartitionsToTxnResponse>(add, coordinator, 3);
        RecordBatchOptions options =
            new() { ProducerId = id, ProducerEpoch = epoch, BaseSequence = 0, IsTransactional = true };
        var produce = _cluster.Connect(leader).Produce(Orders.Batch(1, options), version: 9, transactionalId: "tx");
        produce.Await();
        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
        EndTxnRequest end = new() { TransactionalId = "tx", ProducerId = id, ProducerEpoch = epoch, Committed = true };
        _cluster.Call<EndTxnResponse>(end, coordinator, 3);
        _cluster.AdvanceUntil(() => _cluster.Log(leader).HighWatermark == 2);
    }
}
