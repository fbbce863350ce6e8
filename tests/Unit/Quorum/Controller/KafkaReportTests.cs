using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Membership;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Unit.Broker;
using KRaftSharp.Tests.Unit.Broker.Config;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>Situations from bug reports about Apache Kafka's controller.</summary>
public sealed class KafkaReportTests
{
    private readonly ControllerBench _bench = ControllerBench.WithBrokers(4, options => options with
    {
        Tokens = new() { SecretKey = "key", MaxLifetimeMs = long.MaxValue, ExpiryTimeMs = long.MaxValue },
    });

    public KafkaReportTests()
    {
        _bench.CreateTopicOn("t", 0, 1, 2);
        Assert.Equal(ErrorCode.None, Set("min.insync.replicas", ["2"]));
    }

    private PartitionRegistration Partition => _bench.Image.Topics.Partition("t", 0)!;

    // KAFKA-19931
    [Fact]
    public void AlterConfigs_NullOrRepeatedValueSentToTheController_IsRefused()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Set("min.insync.replicas", [null]));
        Assert.Equal(ErrorCode.InvalidRequest, Set("retention.ms", ["1", "2"]));
    }

    // KAFKA-19522
    [Fact]
    public void Election_LastLeaderIsFenced_DoesNotChooseIt()
    {
        Fence(2, 1, 0);
        Restart(1);
        Restart(0);
        _bench.Heartbeat(2);
        Assert.False(Partition.HasLeader);
    }

    // Pull request 20716
    [Fact]
    public void AssignDirectory_PartitionHasEligibleLeaders_KeepsThem()
    {
        Fence(2, 1);
        Assert.True(_bench.Image.Topics.TryGet("t", out TopicImage? topic));
        _bench.Call<AssignReplicasToDirsResponse>(new AssignReplicasToDirsRequest
        {
            BrokerId = 2,
            BrokerEpoch = _bench.EpochOf(2),
            Directories = [new() { Id = new(3, 778), Topics = [new() { TopicId = topic.Id, Partitions = [new()] }] }],
        });
        Assert.Equal(new Uuid(3, 778), Partition.DirectoryOf(2));
        Assert.Equal([1], Partition.Elr);
    }

    // KAFKA-19047
    [Fact]
    public void Register_KilledInControlledShutdown_DoesNotWaitForTheSession()
    {
        _bench.Heartbeat(0, wantShutDown: true);
        Restart(0);
        Assert.False(_bench.Image.Cluster.Broker(0)!.InControlledShutdown);
    }

    // KAFKA-19130
    [Fact]
    public void Register_FencedBeforeAFailover_DoesNotWaitForTheSession()
    {
        Fence(0);
        FailOver();
        Assert.Equal(ErrorCode.None, _bench.RegisterBroker(0, incarnation: 2).ErrorCode);
    }

    // KAFKA-18138
    [Fact]
    public void Session_BrokerDiesDuringAFailover_Expires()
    {
        FailOver();
        _bench.Time.Advance(20_000);
        Assert.True(_bench.Image.Cluster.Broker(0)!.IsFenced);
    }

    // KAFKA-18106
    [Fact]
    public void Register_UnfencedLeaderHasCrashed_LosesItsPartitions()
    {
        Restart(0);
        Assert.Equal((1, 1), (Partition.Leader, Partition.LeaderEpoch));
        Assert.Equal([1, 2], Partition.Isr);
    }

    // Pull request 22722
    [Fact]
    public void CreateTopics_SumOfPartitionsOverflows_IsRefused()
    {
        CreateTopicsRequest request = new();
        request.Topics.Add(new() { Name = "a", NumPartitions = int.MaxValue, ReplicationFactor = 1 });
        request.Topics.Add(new() { Name = "b", NumPartitions = 2, ReplicationFactor = 1 });
        Assert.Equal(ErrorCode.PolicyViolation, _bench.Call<CreateTopicsResponse>(request, 7).Topics[1].ErrorCode);
    }

    // KAFKA-20441
    [Fact]
    public void Cordon_SetOrLiftedBeforeAFailover_StaysSo()
    {
        Assert.Equal(ErrorCode.InvalidReplicationFactor, CreateAfter([new Uuid(1, 777)]));
        Assert.Equal(ErrorCode.None, CreateAfter([]));

        ErrorCode CreateAfter(List<Uuid> cordoned)
        {
            _bench.Call<BrokerHeartbeatResponse>(
                new BrokerHeartbeatRequest { BrokerEpoch = _bench.EpochOf(0), CordonedLogDirs = cordoned }, 2);
            FailOver();
            return _bench.CreateTopic("u", factor: 4).ErrorCode;
        }
    }

    // KAFKA-15665
    [Fact]
    public void Reassign_EndWouldFallBelowMinIsr_Waits()
    {
        Fence(2);
        Reassign(2, 3);
        _bench.AlterIsr("t", 0, 0, 1, 3);
        Assert.Equal([0, 1, 3], Partition.Isr);
    }

    // KAFKA-19212
    [Fact]
    public void Reassign_LastToJoinBecomesLeader_IsACleanElection()
    {
        Reassign(3, 1, 2);
        _bench.AlterIsr("t", 0, 0, 1, 2, 3);
        Assert.Equal((3, LeaderRecoveryState.Recovered), (Partition.Leader, Partition.LeaderRecoveryState));
    }

    // KAFKA-19347
    [Fact]
    public void CreateAcls_SameAclTwice_StoresOne()
    {
        CreateAcls("User:a", [1, 1]);
        Assert.Single(_bench.Image.Acls.Entries);
    }

    // KAFKA-19411
    [Fact]
    public void DeleteAcls_SecondFilterPassesTheLimit_DeletesNothing()
    {
        CreateAcls("User:a", Enumerable.Range(0, 10_000));
        CreateAcls("User:b", [0]);
        DeleteAclsRequest request = new() { Filters = [Filter("User:a"), Filter("User:b")] };
        Assert.Equal(ErrorCode.InvalidRequest, _bench.Call<DeleteAclsResponse>(request, 3).FilterResults[0].ErrorCode);
        Assert.Equal(10_001, _bench.Image.Acls.Entries.Count);

        static DeleteAclsRequest.DeleteAclsFilter Filter(string principal) => new()
        {
            ResourceTypeFilter = 1,
            ResourceNameFilter = null,
            PatternTypeFilter = 1,
            PrincipalFilter = principal,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        };
    }

    // KAFKA-17415
    [Fact]
    public void CreateToken_EndlessLifetime_DoesNotOverflow()
    {
        _bench.Time.Advance(1);
        var token = _bench.Call<CreateDelegationTokenResponse>(new CreateDelegationTokenRequest(), 2);
        Assert.Equal((long.MaxValue, long.MaxValue), (token.ExpiryTimestampMs, token.MaxTimestampMs));
    }

    // KAFKA-17198
    [Fact]
    public void CreatePartitions_OneAtATime_GivesEachBrokerTheSame()
    {
        _bench.CreateTopic("u");
        for (int count = 2; count <= 12; count++)
        {
            _bench.Call<CreatePartitionsResponse>(new CreatePartitionsRequest
            {
                TimeoutMs = 1000,
                Topics = [new() { Name = "u", Count = count, Assignments = null }],
            });
        }

        Assert.True(_bench.Image.Topics.TryGet("u", out TopicImage? topic));
        Assert.Equal([3, 3, 3, 3], topic.Partitions.Values.CountBy(one => one.Leader).Select(one => one.Value));
    }

    // KAFKA-19975
    [Fact]
    public void Reassign_ReplicaThatStaysIsDown_Ends()
    {
        Fence(2);
        Reassign(1, 2, 3);
        _bench.AlterIsr("t", 0, 0, 1, 3);
        Assert.Equal([1, 2, 3], Partition.Replicas);
    }

    // KAFKA-20506
    [Fact]
    public void DeleteConfig_BrokerIsDown_SucceedsAndCanBeRepeated()
    {
        Assert.Equal((ErrorCode.None, 1), Alter(0, "*"));
        Fence(3);
        Assert.Equal((ErrorCode.None, 0), Alter(1, null));
        Assert.Equal((ErrorCode.None, 0), Alter(1, null));

        (ErrorCode Error, int Stored) Alter(sbyte operation, string? value)
        {
            IncrementalAlterConfigsRequest request = new();
            request.Resources.Add(new()
            {
                ResourceType = 4,
                ResourceName = "3",
                Configs = [new() { Name = "cordoned.log.dirs", ConfigOperation = operation, Value = value }],
            });
            ErrorCode error = _bench.Call<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode;
            return (error, _bench.Image.Configs.For(new(ConfigResourceType.Broker, "3")).Count);
        }
    }

    // KAFKA-20708
    [Fact]
    public void Rebalance_PreferredReplicaHasReturned_WaitsUntilItIsInSync()
    {
        Fence(0);
        Assert.Equal(1, LeaderAfterRebalance());
        _bench.AlterIsr("t", 1, 0, 1, 2);
        Assert.Equal(0, LeaderAfterRebalance());

        int LeaderAfterRebalance()
        {
            for (int second = 0; second <= 300; second++)
            {
                Array.ForEach([0, 1, 2], id => _bench.Heartbeat(id));
                _bench.Time.Advance(1000);
            }

            return Partition.Leader;
        }
    }

    // KAFKA-20247, KAFKA-18874
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RegisterController_TimedOutBeforeOrAfterSending_IsRepeated(bool wasSent)
    {
        FakeTransport transport = new();
        bool hasLeader = wasSent;
        using ControllerChannel channel = new(
            () => hasLeader ? new PeerEndpoint(7, "", 0) : null, transport, _bench.Time, "test");
        ControllerRegistrar registrar = new(
            TestConfigs.Parse(), new Uuid(1, 1), channel, ConditionLog.NewBoard(_bench.Time, NullLogger.Instance),
            error => Assert.Fail(error.Message));
        registrar.OnMetadataUpdate(new(_bench.Image), _bench.Image);
        _bench.Time.Advance(10_000);
        Assert.Equal(wasSent ? 1 : 0, transport.Respond(7, RpcStatus.TimedOut));
        _bench.Time.Advance(500);
        Assert.Empty(transport.Sent);

        hasLeader = true;
        registrar.OnMetadataUpdate(new(_bench.Image), _bench.Image);
        Assert.Single(transport.Sent);
    }

    // KAFKA-20865
    [Fact]
    public void UnregisterController_Voter_IsRejected()
    {
        ManualCluster cluster = new();

        var response = cluster.Call<UnregisterControllerResponse>(new UnregisterControllerRequest { ControllerId = 0 });

        Assert.Equal(ErrorCode.InvalidRequest, response.ErrorCode);
        Assert.Equal([0], cluster.Nodes[0].Image.Cluster.Controllers.Keys);
    }

    private void Fence(params int[] ids) => Array.ForEach(ids, id => _bench.Heartbeat(id, wantFence: true));

    private void Restart(int id)
    {
        _bench.Controller.ConnectionClosed(id);
        Assert.Equal(ErrorCode.None, _bench.RegisterBroker(id, incarnation: 2).ErrorCode);
    }

    private void FailOver()
    {
        _bench.Quorum.Lose();
        _bench.Quorum.Lead();
    }

    private void Reassign(params List<int> target) => _bench.Call<AlterPartitionReassignmentsResponse>(
        new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = "t", Partitions = [new() { Replicas = target }] }],
        });

    private ErrorCode Set(string key, List<string?> values)
    {
        IncrementalAlterConfigsRequest request = new() { Resources = [new() { ResourceType = 2, ResourceName = "t" }] };
        values.ForEach(value => request.Resources[0].Configs.Add(new() { Name = key, Value = value }));
        return _bench.Call<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode;
    }

    private void CreateAcls(string principal, IEnumerable<int> topics)
    {
        var acls = topics.Select(topic => new CreateAclsRequest.AclCreation
        {
            ResourceType = 2,
            ResourceName = $"{topic}",
            ResourcePatternType = 3,
            Principal = principal,
            Host = "*",
            Operation = 3,
            PermissionType = 3,
        });
        _bench.Call<CreateAclsResponse>(new CreateAclsRequest { Creations = [.. acls] }, 3);
    }
}
