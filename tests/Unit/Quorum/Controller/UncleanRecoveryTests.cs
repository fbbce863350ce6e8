using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Unit.Client;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>KIP-966: elections when neither the ISR nor the ELR offers a leader.</summary>
public sealed class UncleanRecoveryTests
{
    private const int NoLeader = PartitionRegistration.NoLeader;

    private ControllerBench _bench = ControllerBench.WithBrokers(0);
    private readonly Dictionary<int, Uuid> _directories = [];
    private readonly HashSet<int> _foreign = [];
    private long _incarnation;
    private Uuid _topicId;

    private PartitionRegistration Partition => _bench.Image.Topics.Partition("t", 0)!;

    [Fact]
    public void AllReplicasReport_TheLongestLogIsElected_NotTheLastLeader()
    {
        AllFailAndTwoReturn();
        Report(0, end: 49);
        Report(1, end: 50);
        Start(2);
        Assert.Equal(NoLeader, Partition.Leader);

        Report(2, end: 10);

        Assert.Equal((1, LeaderRecoveryState.Recovering), (Partition.Leader, Partition.LeaderRecoveryState));
        Assert.Equal([1], Partition.Isr);
    }

    [Theory]
    [InlineData(true, 0, 1)]
    [InlineData(true, 50, 0)] // the operator has copied the files
    [InlineData(false, 0, 0)] // broker 1 was in sync, so its old disk shows that the partition never had records
    public void BestLog_IsElected_IsALossOnlyIfItIsEmptyAndAllMembersAreNew(bool isSecondNew, long end, int losses)
    {
        AllFailAndTwoReturn();
        Start(0, hasNewDisk: true);
        Start(1, isSecondNew);
        Start(2, hasNewDisk: true);

        Report(0, end);
        Report(1, end: 0);
        Report(2, end: 0);

        Assert.True(Partition.HasLeader);
        Assert.Equal(losses, _bench.Losses.Count(text => text.Contains("partition 0 can have lost all records")));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void BestLog_WasOutOfSync_IsALossOnlyIfEachMemberHasANewDisk(bool isSecondNew, int losses)
    {
        AllFailAndTwoReturn();
        Start(1, isSecondNew);
        Start(2, hasNewDisk: true);

        Report(0, end: 20);
        Report(1, end: isSecondNew ? 0 : 20);
        Report(2, end: 0);

        Assert.True(Partition.HasLeader);
        Assert.Equal(losses, _bench.Losses.Count(text => text.Contains("partition 0 can have lost records")));
    }

    [Fact]
    public void NewDisks_SeenByAnEarlierController_AreALossThatLaterControllersNameForAnHour()
    {
        AllFailAndTwoReturn();
        Enumerable.Range(0, 3).ToList().ForEach(id => Start(id, hasNewDisk: true));

        ChangeController();
        Enumerable.Range(0, 3).ToList().ForEach(id => Report(id, end: 0));
        Assert.Contains("can have lost all records", Assert.Single(_bench.Losses));

        ChangeController();
        Assert.Equal("replicas-lost", Assert.Single(_bench.Conditions.Read()).Code);
        _bench.Time.Advance(3_600_001);
        Assert.Empty(_bench.Conditions.Read());

        void ChangeController()
        {
            ControllerBench next = new();
            next.Quorum.AppendByOther([.. _bench.Quorum.CommittedRecords]);
            next.Quorum.CommitAll();
            next.Quorum.Lead();
            _bench = next;
        }
    }

    [Fact]
    public void UncleanElectionsAllowed_FirstNewDiskIsElectedAlone_IsALossOfAllRecords()
    {
        Create(("unclean.leader.election.enable", "true"));
        Enumerable.Range(0, 3).ToList().ForEach(id => _bench.Heartbeat(id, wantFence: true));
        Start(0, hasNewDisk: true);
        Report(0, end: 0);

        _bench.Time.Advance(LogReports.PatienceMs);
        Report(0, end: 0);

        Assert.Contains("partition 0 can have lost all records", Assert.Single(_bench.Losses));
    }

    [Fact]
    public void OneReplicaIsAbsent_ThePartitionWaitsAndSaysForWhom()
    {
        AllFailAndTwoReturn();
        Report(0, end: 49);
        Report(1, end: 50);
        _bench.Time.Advance(LogReports.PatienceMs);
        Report(1, end: 50);

        OfflinePartitionsData.OfflinePartition offline = Assert.Single(Describe().Partitions);
        Assert.Equal([2], offline.AwaitedIds);
        Assert.Equal(1, offline.BestId);
        Assert.Equal(
            [
                "offsets 0 to 48, last epoch 0", "offsets 0 to 49, last epoch 0",
                "unknown: the node is down or fenced, and was in sync",
            ],
            offline.Replicas.Select(replica => replica.Holds));
        Assert.Equal("It waits for node 2, which can hold acknowledged records that the others lack.", offline.Cause);
        Assert.Equal(
            "If node 1 is elected, it continues at offset 50. Records that only node 2 has are lost.",
            offline.Risk);
    }

    [Theory]
    [InlineData(true, true, 50, 0)]
    [InlineData(true, false, 50, NoLeader)]
    [InlineData(false, true, 50, NoLeader)]
    [InlineData(true, true, 49, NoLeader)]
    public void FlushedMember_IsEnoughOnlyIfASecondFlushedLogAgrees(
        bool isMemberFlushed, bool isOtherFlushed, long memberEnd, int leader)
    {
        AllFailAndTwoReturn();

        Report(0, end: 50, isOtherFlushed, highWatermark: 50);
        Report(1, memberEnd, isMemberFlushed);

        Assert.Equal(leader, Partition.Leader);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, NoLeader)]
    public void FlushedMember_LeaderHasEndedItsEligibility_IsNotEnough(bool hasEnded, int leader)
    {
        Create();
        Start(0);
        Start(1);
        AlterPartitionRequest.PartitionData change = new()
        {
            LeaderEpoch = Partition.LeaderEpoch,
            PartitionEpoch = Partition.PartitionEpoch,
            NewIsr = [2],
            UnknownTags = hasEnded ? OwnMessages.EndOfEligibility.ToFields(true) : null,
        };
        AlterPartitionRequest.TopicData topic = new() { TopicId = _topicId, Partitions = [change] };
        _bench.Call<AlterPartitionResponse>(
            new AlterPartitionRequest { BrokerId = 2, BrokerEpoch = _bench.EpochOf(2), Topics = [topic] }, 2);
        _bench.Heartbeat(2, wantFence: true);

        Report(0, end: 40, isFlushed: true);
        Report(1, end: 50, isFlushed: true);

        Assert.Equal(leader, Partition.Leader);
    }

    [Fact]
    public void FlushedLogs_NeitherWasInSyncToTheEnd_AreNotEnough()
    {
        AllFailAndTwoReturn(("min.insync.replicas", "1"));

        Report(0, end: 50, isFlushed: true);
        Report(1, end: 50, isFlushed: true);

        Assert.Equal(NoLeader, Partition.Leader);
    }

    [Theory]
    [InlineData("3", true)]
    [InlineData("1", false)]
    public void MinInsyncReplicas_Changes_KeepsTheMembersUnlessTheIsrCanCommit(string value, bool isMember)
    {
        Create();
        _bench.Heartbeat(2, wantFence: true);
        _bench.Heartbeat(1, wantFence: true);
        IncrementalAlterConfigsRequest.AlterConfigsResource topic = new()
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "t",
            Configs = [new() { Name = "min.insync.replicas", Value = value }],
        };

        _bench.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest { Resources = [topic] });

        Assert.Empty(Partition.Elr);
        Assert.Equal(isMember ? [1] : [], Partition.LastKnownElr);
    }

    [Fact]
    public void Report_OfAnEarlierLifeOrEpoch_DoesNotCount()
    {
        AllFailAndTwoReturn();
        Report(0, end: 90);
        Report(1, end: 50);
        Start(0);
        Start(2);
        Report(2, end: 50);
        Report(0, end: 90, leaderEpoch: Partition.LeaderEpoch - 1);
        Assert.Equal(NoLeader, Partition.Leader);

        Report(0, end: 20);

        Assert.Equal(1, Partition.Leader);
    }

    [Fact]
    public void RequestedElection_WaitsForTheReports_AndTakesTheBestLog()
    {
        AllFailAndTwoReturn();
        ValueTask<IApiMessage> response =
            _bench.Send(new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null });
        Report(0, end: 49);
        Assert.False(response.IsCompleted);

        Report(1, end: 50);

        Assert.True(response.IsCompleted);
        Assert.Equal(1, Partition.Leader);
        Assert.Empty(Partition.LastKnownElr);
    }

    [Fact]
    public void UncleanElectionsAllowed_AfterAStart_WaitsBrieflyAndTakesTheBestLog()
    {
        AllFailAndTwoReturn(("unclean.leader.election.enable", "true"));
        Report(0, end: 49);
        Report(1, end: 50);
        Assert.Equal(NoLeader, Partition.Leader);

        _bench.Time.Advance(LogReports.PatienceMs);
        Report(0, end: 49);

        Assert.Equal(1, Partition.Leader);
    }

    [Fact]
    public void UncleanElectionsAllowed_LeaderDies_ElectsAtTheLastReport()
    {
        Create(("unclean.leader.election.enable", "true"), ("min.insync.replicas", "1"));
        _bench.Time.Advance(LogReports.PatienceMs);
        _bench.AlterIsr("t", 0, 0);
        _bench.Heartbeat(0, wantFence: true);

        Report(1, end: 20);
        Report(2, end: 30);

        Assert.Equal(2, Partition.Leader);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, NoLeader)]
    public void MixedCluster_LastLeaderReturns_LeadsUnlessItsDirectoryIsNew(bool hasNewDisk, int leader)
    {
        _foreign.Add(2);
        AllFailAndTwoReturn();
        Report(0, end: 50);
        Report(1, end: 50);
        Assert.Equal([2], Partition.LastKnownElr);

        Start(2, hasNewDisk);

        Assert.Equal(leader, Partition.Leader);
    }

    [Fact]
    public void OnlyReplica_ReturnsWithANewDisk_Leads()
    {
        Start(0);
        _topicId = _bench.CreateTopicOn("t", 0).Id;

        Start(0, hasNewDisk: true);

        Assert.Equal(0, Partition.Leader);
    }

    [Fact]
    public void EligibleReplica_MadeAnewAfterACleanStop_IsEligibleNoMore()
    {
        Create();
        Enumerable.Range(0, 3).ToList().ForEach(id => _bench.Heartbeat(id, wantFence: true));
        Assert.Equal([1, 2], Partition.Elr);

        Start(1, hasNewDisk: true, isClean: true);

        Assert.Equal(NoLeader, Partition.Leader);
        Assert.Equal([2], Partition.Elr);
    }

    [Fact]
    public void Cancel_OnlyANewReplicaIsEligible_IsRefused()
    {
        Enumerable.Range(0, 3).ToList().ForEach(id => Start(id));
        _topicId = _bench.CreateTopicOn("t", 0).Id;
        Assert.Equal(ErrorCode.None, Reassign([1, 2]));
        _bench.AlterIsr("t", 0, 0, 1);
        _bench.Heartbeat(0, wantFence: true);
        _bench.Heartbeat(1, wantFence: true);
        _bench.Heartbeat(0);

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));
    }

    [Fact]
    public void OnlyReplica_ReturnsWithANewDisk_IsALossOfAllRecords()
    {
        Start(0);
        _topicId = _bench.CreateTopicOn("t", 0).Id;

        Start(0, hasNewDisk: true);

        Assert.Contains("partition 0 can have lost all records", Assert.Single(_bench.Losses));
    }

    [Fact]
    public void Report_WithAStaleBrokerEpoch_IsRejected()
    {
        AllFailAndTwoReturn();
        LogReportsData.Report report = new() { TopicId = _topicId, LeaderEpoch = Partition.LeaderEpoch };

        var response = _bench.Call<AssignReplicasToDirsResponse>(new AssignReplicasToDirsRequest
        {
            BrokerId = 0,
            BrokerEpoch = _bench.EpochOf(0) - 1,
            UnknownTags = OwnMessages.LogReports.ToFields(new LogReportsData { Reports = [report] }),
        });

        Assert.Equal(ErrorCode.StaleBrokerEpoch, response.ErrorCode);
        Assert.Equal("unknown: the node has not reported its log", Describe().Partitions[0].Replicas[0].Holds);
    }

    [Fact]
    public void NoReplicaIsAvailable_TheDescriptionSaysThatNoneCanBeElected()
    {
        Create();
        Enumerable.Range(0, 3).ToList().ForEach(id => _bench.Heartbeat(id, wantFence: true));

        OfflinePartitionsData.OfflinePartition offline = Assert.Single(Describe().Partitions);

        Assert.Equal("It waits for nodes 0, 1 and 2: no replica is available.", offline.Cause);
        Assert.Equal("No replica can be elected now.", offline.Risk);
    }

    [Fact]
    public void AllReplicasHaveReported_TheDescriptionPromisesAnElectionWithoutLoss()
    {
        Create();
        RecoveryCase found = new() { Members = [], IsPatient = false, IsStarting = false };
        found.Logs.AddRange(Partition.Replicas.Select(id => new ReplicaLog(id, 0, 10 + id, 0, false, [new(0, 0)])));

        var offline = new RecoveryDescription(found, Partition, _bench.Image.Cluster).ToData("t", 0);

        Assert.Equal("All replicas have reported, and the election is in progress.", offline.Cause);
        Assert.Equal(
            "If node 2 is elected, no acknowledged record that an in-sync replica holds is lost.", offline.Risk);
    }

    [Theory]
    [InlineData(true, LogLevel.Information)]
    [InlineData(false, LogLevel.Warning)]
    public void Election_FromReportedLogs_IsAWarningOnlyIfALogIsUnknown(bool allReport, LogLevel expected)
    {
        using RecordingLoggers log = new();
        _bench = new ControllerBench(logger: log);
        _bench.Quorum.Lead();
        AllFailAndTwoReturn();
        Report(0, end: 49);
        Report(1, end: 50);

        if (allReport)
        {
            Start(2);
            Report(2, end: 10);
        }
        else
        {
            _bench.Call<ElectLeadersResponse>(new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null });
        }

        var elected = Assert.Single(log.Entries, line => line.Message.StartsWith("t-0:", StringComparison.Ordinal));
        Assert.Equal(expected, elected.Level);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(-1, 0)]
    public void Reports_AtThePeriodicCheck_StayOnlyForTheCurrentLeaderEpoch(int epochDelta, int kept)
    {
        AllFailAndTwoReturn();
        PartitionRegistration reported = Partition with { LeaderEpoch = Partition.LeaderEpoch + epochDelta };
        LogReports reports = new(() => _bench.Image, () => 0);
        reports.Add(_bench.Image.Cluster.Broker(0)!, new() { TopicId = _topicId, LeaderEpoch = reported.LeaderEpoch });

        reports.RemoveOutdated();

        Assert.Equal(kept, reports.CaseOf(_topicId, 0, reported, _ => true).Logs.Count);
    }

    private ErrorCode Reassign(List<int>? replicas) => _bench.Call<AlterPartitionReassignmentsResponse>(
        new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = 0, Replicas = replicas }] }],
        }).Responses[0].Partitions[0].ErrorCode;

    private void Create(params (string Name, string Value)[] configs)
    {
        Enumerable.Range(0, 3).ToList().ForEach(id => Start(id));
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = "t",
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = [0, 1, 2] }],
            Configs =
            [
                .. configs.Append((Name: "min.insync.replicas", Value: "2")).DistinctBy(config => config.Name).Select(
                    one => new CreateTopicsRequest.CreatableTopicConfig { Name = one.Name, Value = one.Value }),
            ],
        };
        _topicId = _bench.Call<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [topic] }, 7).Topics[0].TopicId;
    }

    // Broker 0 leaves a full ISR, broker 1 leaves it when it falls below its minimum, and broker 2 is the last leader.
    private void AllFailAndTwoReturn(params (string Name, string Value)[] configs)
    {
        Create(configs);
        Start(0);
        Start(1);
        _bench.Heartbeat(2, wantFence: true);
        Assert.Equal(NoLeader, Partition.Leader);
    }

    private void Start(int id, bool hasNewDisk = false, bool isClean = false)
    {
        _bench.Controller.ConnectionClosed(id);
        BrokerRegistrationRequest request =
            ControllerBench.Registration(id, ++_incarnation, isClean ? _bench.EpochOf(id) : -1);
        _directories[id] = hasNewDisk ? new Uuid(id + 1, 888) : request.LogDirs[0];
        request.LogDirs = [_directories[id]];
        if (!_foreign.Contains(id))
        {
            request.Features.Add(new() { Name = KnownFeatures.LogReports, MaxSupportedVersion = 1 });
        }

        Assert.Equal(ErrorCode.None, _bench.Call<BrokerRegistrationResponse>(request, 4, id).ErrorCode);
        _bench.Heartbeat(id);
        if (hasNewDisk)
        {
            AssignReplicasToDirsRequest.TopicData topic = new() { TopicId = _topicId, Partitions = [new()] };
            _bench.Call<AssignReplicasToDirsResponse>(new AssignReplicasToDirsRequest
            {
                BrokerId = id,
                BrokerEpoch = _bench.EpochOf(id),
                Directories = [new() { Id = _directories[id], Topics = [topic] }],
            });
        }
    }

    private void Report(int id, long end, bool isFlushed = false, int? leaderEpoch = null, long highWatermark = 0)
    {
        LogReportsData.Report report = new()
        {
            TopicId = _topicId,
            LeaderEpoch = leaderEpoch ?? Partition.LeaderEpoch,
            EndOffset = end,
            HighWatermark = highWatermark,
            IsFlushed = isFlushed,
            Epochs = [new() { Epoch = 0, StartOffset = 0 }],
        };
        _bench.Call<AssignReplicasToDirsResponse>(new AssignReplicasToDirsRequest
        {
            BrokerId = id,
            BrokerEpoch = _bench.EpochOf(id),
            UnknownTags = OwnMessages.LogReports.ToFields(new LogReportsData { Reports = [report] }),
        });
    }

    private OfflinePartitionsData Describe() => OwnMessages.OfflinePartitions.Read(
        _bench.Call<ListPartitionReassignmentsResponse>(OwnRequests.OfflinePartitions(1000, 10)).UnknownTags)!;
}
