using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Testing.Storage;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

public sealed class LeadershipTests
{
    [Fact]
    public void Activation_EmptyLog_WritesKafkasRecordsWithOurMinimum()
    {
        ControllerBench bench = new();
        bench.Quorum.Lead();

        Assert.Equal(
            [
                "BeginTransactionRecord", "metadata.version=33", "eligible.leader.replicas.version=1",
                "group.version=1", "share.version=2", "streams.version=1", "transaction.version=2",
                "min.insync.replicas=2", "EndTransactionRecord",
            ],
            bench.Quorum.CommittedRecords.Select(record => record switch
            {
                FeatureLevelRecord feature => $"{feature.Name}={feature.FeatureLevel}",
                ConfigRecord config => $"{config.Name}={config.Value}",
                _ => record.GetType().Name,
            }));
        Assert.Equal(MetadataVersion.LatestProduction, bench.Image.Features.MetadataVersion);
    }

    [Fact]
    public void Activation_LogHasAnOpenTransaction_AbortsIt()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Quorum.Lose();
        bench.Quorum.AppendByOther(
            new BeginTransactionRecord { Name = "half" },
            new TopicRecord { Name = "ghost", TopicId = new Uuid(9, 9) });
        bench.Quorum.Lead();

        Assert.IsType<AbortTransactionRecord>(bench.Quorum.CommittedRecords.Last());
        Assert.False(bench.Image.Topics.TryGet("ghost", out _));
        Assert.Equal(ErrorCode.None, bench.CreateTopic("ghost").ErrorCode);
    }

    [Fact]
    public void Request_NodeDoesNotLead_IsNotController()
    {
        ControllerBench bench = new();

        CreateTopicsResponse response = bench.Call<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }] }, 7);

        Assert.Equal(ErrorCode.NotController, Assert.Single(response.Topics).ErrorCode);
    }

    [Fact]
    public async Task Request_Uncommitted_WaitsAndSoDoWhatSawIt()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Quorum.CommitsAtOnce = false;
        CreateTopicsRequest request = new()
        {
            Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }],
        };

        ValueTask<IApiMessage> first = bench.Send(request, 7);
        ValueTask<IApiMessage> second = bench.Send(request, 7);
        Assert.False(first.IsCompleted);
        Assert.False(second.IsCompleted);
        bench.Quorum.CommitAll();

        Assert.Equal(ErrorCode.None, ((CreateTopicsResponse)await first).Topics[0].ErrorCode);
        Assert.Equal(ErrorCode.TopicAlreadyExists, ((CreateTopicsResponse)await second).Topics[0].ErrorCode);
    }

    [Fact]
    public async Task Leadership_LostWithUncommittedRecords_ReturnsToTheCommittedState()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Quorum.CommitsAtOnce = false;
        CreateTopicsRequest request = new()
        {
            Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }],
        };
        ValueTask<IApiMessage> lost = bench.Send(request, 7);

        bench.Quorum.Lose();
        Assert.Equal(ErrorCode.NotController, ((CreateTopicsResponse)await lost).Topics[0].ErrorCode);
        Assert.False(bench.Controller.IsActive);
        bench.Quorum.CommitsAtOnce = true;
        bench.Quorum.Lead();

        Assert.Equal(ErrorCode.None, bench.CreateTopic("t").ErrorCode);
    }

    [Fact]
    public void Timeout_OfZero_IsTimedOutAndDecidesNothing()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        CreateTopicsRequest request = new()
        {
            TimeoutMs = 0,
            Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }],
        };

        CreateTopicsResponse response = bench.Call<CreateTopicsResponse>(request, 7);

        Assert.Equal(ErrorCode.RequestTimedOut, response.Topics[0].ErrorCode);
        Assert.False(bench.Image.Topics.TryGet("t", out _));
    }

    [Fact]
    public void ProducerIds_AcrossLeaders_AreHandedOutOnce()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        AllocateProducerIdsRequest Request() => new() { BrokerId = 0, BrokerEpoch = bench.EpochOf(0) };

        Assert.Equal(0, bench.Call<AllocateProducerIdsResponse>(Request()).ProducerIdStart);
        Assert.Equal(1000, bench.Call<AllocateProducerIdsResponse>(Request()).ProducerIdStart);
        bench.Quorum.Lose();
        bench.Quorum.Lead();
        AllocateProducerIdsResponse third = bench.Call<AllocateProducerIdsResponse>(Request());

        Assert.Equal(2000, third.ProducerIdStart);
        Assert.Equal(1000, third.ProducerIdLen);
    }

    [Fact]
    public void Activation_DeposedBeforeItCanAbortATransaction_LeavesThatToTheNextLeader()
    {
        using RecordingLoggers log = new();
        ControllerBench bench = new(logger: log);
        bench.Quorum.IsDeposed = true;

        bench.Inherit(new BeginTransactionRecord(), new TopicRecord { Name = "ghost", TopicId = new Uuid(9, 9) });
        Assert.False(bench.Controller.IsActive);
        Assert.Equal("Controller 1 is no longer active after epoch 2.", log.Messages.Last());

        bench.Quorum.IsDeposed = false;
        bench.Quorum.Lead();
        Assert.Single(bench.Quorum.CommittedRecords.OfType<AbortTransactionRecord>());
        Assert.Equal(0, bench.Image.Topics.Count);
    }

    [Fact]
    public void Activation_FirstLeaderDiedInTheBootstrapTransaction_AbortsItAndBootstrapsAgain()
    {
        ControllerBench bench = new();

        bench.Inherit(
            new BeginTransactionRecord(),
            new FeatureLevelRecord { Name = MetadataVersion.FeatureName, FeatureLevel = 20 });

        Assert.Equal(
            [typeof(AbortTransactionRecord), typeof(BeginTransactionRecord)],
            bench.Quorum.CommittedRecords.Skip(2).Take(2).Select(record => record.GetType()));
        Assert.Equal(MetadataVersion.LatestProduction, bench.Image.Features.MetadataVersion);
    }

    [Fact]
    public void Activation_AfterASnapshotAtOffsetZero_WritesItsRecordsToTheLog()
    {
        MemoryStorage storage = new();
        ControllerBench bench = new();
        var records = Bootstrap.ForVersion(new MetadataVersion(20), new Dictionary<string, short>());
        BootstrapFile.Write(storage, "/a", records, null, 0, bench.Time);
        SnapshotStore snapshots = new(storage, $"/a/{MetadataLog.DirectoryName}");

        bench.Controller.HandleLoadSnapshot(new SnapshotFileReader(default, snapshots.Open(default)));
        bench.Quorum.Lead();

        Assert.Equal(new MetadataVersion(20), bench.Image.Features.MetadataVersion);
    }

    [Fact]
    public void Request_QuorumHasLostTheLeadershipUnannounced_IsNotController()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Quorum.IsDeposed = true;

        Assert.Equal(ErrorCode.NotController, bench.CreateTopic("t").ErrorCode);
        Assert.False(bench.Controller.IsActive);
    }

    [Fact]
    public void Request_RecordsDoNotFitIntoABatch_FailsAndLeavesTheControllerActive()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Quorum.MaxAtomicRecords = 2;

        Assert.Equal(ErrorCode.PolicyViolation, bench.CreateTopic("t", partitions: 2).ErrorCode);
        Assert.Equal(ErrorCode.None, bench.CreateTopic("t", partitions: 1).ErrorCode);
    }

    [Fact]
    public void Standby_NextLeaderCommitsOtherRecordsAtItsLostOffsets_KeepsThem()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Quorum.CommitsAtOnce = false;
        CreateTopicsRequest.CreatableTopic topic = new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 };
        Task<IApiMessage> lost = bench.Send(new CreateTopicsRequest { Topics = [topic] }, 7).AsTask();
        bench.Quorum.CommitsAtOnce = true;

        bench.Inherit(new ProducerIdsRecord { NextProducerId = 5000 });

        Assert.True(lost.IsCompleted);
        Assert.Equal(5000, AllocateIds(bench).ProducerIdStart);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Shutdown_AnyController_LogsTheEndOfItsTermOnlyIfItWasActive(bool leads, int lines)
    {
        using RecordingLoggers log = new();
        ControllerBench bench = new(logger: log);
        if (leads)
        {
            bench.Quorum.Lead();
        }

        bench.Controller.Shutdown();

        Assert.Equal(lines, log.Messages.Count(line => line.Contains("no longer active", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(0, 1, ErrorCode.StaleBrokerEpoch)]
    [InlineData(long.MaxValue - 999, 0, ErrorCode.UnknownServerError)]
    public void ProducerIds_StaleEpochOrNoBlockLeft_AreNotHandedOut(long next, int epochLag, ErrorCode expected)
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        bench.Inherit(new ProducerIdsRecord { NextProducerId = next });

        Assert.Equal(expected, AllocateIds(bench, epochLag).ErrorCode);
        Assert.Equal(next, bench.Image.ProducerIds.NextProducerId);
    }

    [Fact]
    public void ControlledShutdown_FormerControllerMovedNoLeadership_IsFinishedBeforeTheBrokerMayStop()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);
        bench.CreateTopicOn("t", 0, 1);
        bench.Inherit(new BrokerRegistrationChangeRecord { BrokerEpoch = bench.EpochOf(0), InControlledShutdown = 1 });

        Assert.False(bench.Heartbeat(0, wantShutDown: true).ShouldShutDown);
        Assert.Equal(1, bench.Image.Topics.Partition("t", 0)!.Leader);
    }

    [Fact]
    public void Timer_WaitsBehindTheLossOfTheLeadership_FencesNobody()
    {
        using RecordingLoggers log = new();
        ControllerBench bench = new(logger: log);
        bench.Quorum.Lead();
        bench.RegisterBroker(0);
        bench.Heartbeat(0);

        bench.Strand.Post(() =>
        {
            bench.Quorum.Lose();
            bench.Time.Advance(10_000);
        });

        Assert.Equal("Controller 1 is no longer active after epoch 1.", log.Messages.Last());
    }

    private static AllocateProducerIdsResponse AllocateIds(ControllerBench bench, int epochLag = 0) =>
        bench.Call<AllocateProducerIdsResponse>(
            new AllocateProducerIdsRequest { BrokerId = 0, BrokerEpoch = bench.EpochOf(0) - epochLag });
}
