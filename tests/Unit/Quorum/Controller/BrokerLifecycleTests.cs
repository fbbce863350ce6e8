using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

public sealed class BrokerLifecycleTests
{
    [Fact]
    public void Registration_FirstOfABroker_IsFencedWithItsOffsetAsEpoch()
    {
        ControllerBench bench = new();
        bench.Quorum.Lead();
        long offset = bench.Quorum.LogEndOffset;

        BrokerRegistrationResponse response = bench.RegisterBroker(0);

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.Equal(offset, response.BrokerEpoch);
        BrokerRegistration broker = bench.Image.Cluster.Broker(0)!;
        Assert.True(broker.IsFenced);
        Assert.Equal("rack-0", broker.Rack);
        Assert.Equal(9000, broker.Listeners["PLAINTEXT"].Port);
    }

    [Fact]
    public void CreateTopic_OneReplicaDuringAControlledShutdown_UsesTheOtherBrokers()
    {
        ControllerBench bench = ControllerBench.WithBrokers(3);
        bench.CreateTopicOn("led", 0, 1);
        bench.Heartbeat(0, wantShutDown: true);
        Assert.True(bench.Image.Cluster.Broker(0) is { IsFenced: false, InControlledShutdown: true });

        Assert.Equal(ErrorCode.None, bench.CreateTopic("t", partitions: 3).ErrorCode);
    }

    [Fact]
    public void Registration_OnlyAsABroker_RulesOutAVoter()
    {
        ClusterImage cluster = ControllerBench.WithBrokers(1).Image.Cluster;

        Assert.NotNull(cluster.VoterRefusal(0));
        Assert.Null(cluster.VoterRefusal(1));
    }

    [Fact]
    public void Registration_OtherClusterId_IsRefused()
    {
        ControllerBench bench = new();
        bench.Quorum.Lead();
        BrokerRegistrationRequest request = ControllerBench.Registration(0, 1);
        request.ClusterId = "another";

        Assert.Equal(
            ErrorCode.InconsistentClusterId, bench.Call<BrokerRegistrationResponse>(request, 4).ErrorCode);
    }

    [Fact]
    public void Registration_WithoutAFinalizedFeature_IsRefused()
    {
        ControllerBench bench = new();
        bench.Quorum.Lead();
        BrokerRegistrationRequest request = ControllerBench.Registration(0, 1);
        request.Features.RemoveAll(feature => feature.Name == MetadataVersion.FeatureName);

        Assert.Equal(ErrorCode.UnsupportedVersion, bench.Call<BrokerRegistrationResponse>(request, 4).ErrorCode);
    }

    [Fact]
    public void Registration_OldIncarnationIsAlive_IsADuplicate()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);

        Assert.Equal(
            ErrorCode.DuplicateBrokerRegistration, bench.RegisterBroker(0, incarnation: 2, connection: 50).ErrorCode);
    }

    [Fact]
    public void Registration_OldIncarnationsConnectionIsGone_ReplacesItAtOnce()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);
        bench.CreateTopicOn("t", 0, 1);
        long before = bench.EpochOf(0);
        bench.Controller.ConnectionClosed(0);

        BrokerRegistrationResponse response = bench.RegisterBroker(0, incarnation: 2, connection: 50);

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.True(response.BrokerEpoch > before);
        PartitionRegistration partition = bench.Image.Topics.Partition("t", 0)!;
        Assert.Equal([1], partition.Isr);
        Assert.Equal(1, partition.Leader);
    }

    [Fact]
    public void Registration_SameIncarnationAgain_KeepsEpochAndState()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        long epoch = bench.EpochOf(0);

        Assert.Equal(epoch, bench.RegisterBroker(0).BrokerEpoch);
        Assert.False(bench.Image.Cluster.Broker(0)!.IsFenced);
    }

    [Fact]
    public void Heartbeat_NotCaughtUp_StaysFenced()
    {
        ControllerBench bench = new();
        bench.Quorum.Lead();
        bench.RegisterBroker(0);

        BrokerHeartbeatResponse response = bench.Heartbeat(0, offset: bench.EpochOf(0) - 1);

        Assert.True(response.IsFenced);
        Assert.False(response.IsCaughtUp);
        Assert.False(bench.Heartbeat(0).IsFenced);
    }

    [Fact]
    public void Heartbeat_OldEpoch_IsRefused()
    {
        ControllerBench bench = ControllerBench.WithBrokers(1);
        BrokerHeartbeatRequest request = new() { BrokerId = 0, BrokerEpoch = bench.EpochOf(0) - 1 };

        Assert.Equal(ErrorCode.StaleBrokerEpoch, bench.Call<BrokerHeartbeatResponse>(request).ErrorCode);
    }

    [Fact]
    public void Session_NoHeartbeatForItsTimeout_IsFencedAndLosesItsLeaders()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);
        bench.CreateTopicOn("t", 0, 1);

        bench.Time.Advance(8_999);
        bench.Heartbeat(1);
        Assert.False(bench.Image.Cluster.Broker(0)!.IsFenced);
        bench.Time.Advance(1);

        Assert.True(bench.Image.Cluster.Broker(0)!.IsFenced);
        Assert.False(bench.Image.Cluster.Broker(1)!.IsFenced);
        Assert.Equal(1, bench.Image.Topics.Partition("t", 0)!.Leader);
    }

    [Fact]
    public void ControlledShutdown_LeaderOfSomething_HandsOverThenGoes()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);
        bench.CreateTopicOn("t", 0, 1);

        BrokerHeartbeatResponse first = bench.Heartbeat(0, wantShutDown: true);
        Assert.False(first.ShouldShutDown);
        Assert.True(bench.Image.Cluster.Broker(0)!.InControlledShutdown);
        Assert.Equal(1, bench.Image.Topics.Partition("t", 0)!.Leader);
        Assert.False(bench.Heartbeat(0, wantShutDown: true).ShouldShutDown);

        bench.Heartbeat(1);
        BrokerHeartbeatResponse last = bench.Heartbeat(0, wantShutDown: true);

        Assert.True(last.ShouldShutDown);
        Assert.True(bench.Image.Cluster.Broker(0)!.IsFenced);
    }

    [Fact]
    public void Unregister_KnownAndUnknownBroker()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);

        Assert.Equal(
            ErrorCode.None,
            bench.Call<UnregisterBrokerResponse>(new UnregisterBrokerRequest { BrokerId = 1 }).ErrorCode);
        UnregisterBrokerResponse again =
            bench.Call<UnregisterBrokerResponse>(new UnregisterBrokerRequest { BrokerId = 1 });

        Assert.Null(bench.Image.Cluster.Broker(1));
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, again.ErrorCode);
        Assert.Equal("Broker ID 1 is not currently registered", again.ErrorMessage);
    }

    [Fact]
    public void LastOfTheIsr_IsFenced_StaysEligible()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2, ControllerBench.WithMinimumOfOne);
        bench.CreateTopicOn("t", 0, 1);
        bench.AlterIsr("t", 0, 0);

        bench.Heartbeat(0, wantFence: true);
        PartitionRegistration fenced = bench.Image.Topics.Partition("t", 0)!;
        Assert.Empty(fenced.Isr);
        Assert.Equal([0], fenced.Elr);
        Assert.Equal(PartitionRegistration.NoLeader, fenced.Leader);

        bench.Heartbeat(0);
        PartitionRegistration back = bench.Image.Topics.Partition("t", 0)!;
        Assert.Equal(0, back.Leader);
        Assert.Equal([0], back.Isr);
        Assert.Equal(fenced.LeaderEpoch + 1, back.LeaderEpoch);
    }

    [Fact]
    public void NoOpRecord_NothingHappens_IsWrittenEachInterval()
    {
        ControllerBench bench = new(options => options with { MaxIdleIntervalMs = 500 });
        bench.Quorum.Lead();
        long end = bench.Quorum.LogEndOffset;

        bench.Time.Advance(1_700);

        Assert.Equal(end + 3, bench.Quorum.LogEndOffset);
        Assert.IsType<NoOpRecord>(bench.Quorum.CommittedRecords.Last());
    }

    [Fact]
    public void Registration_OfABrokerThatMigratesFromZooKeeper_IsRejected()
    {
        ControllerBench bench = ControllerBench.WithBrokers(0);
        BrokerRegistrationRequest request = ControllerBench.Registration(0, 1);
        request.IsMigratingZkBroker = true;

        Assert.Equal(ErrorCode.BrokerIdNotRegistered, bench.Call<BrokerRegistrationResponse>(request, 4).ErrorCode);
        Assert.Empty(bench.Image.Cluster.Brokers);
    }

    [Theory]
    [InlineData(1u, ErrorCode.None)]
    [InlineData(2u, ErrorCode.InconsistentClusterId)]
    public void Registration_WithAHistory_IsAcceptedOnlyIfItIsTheQuorums(uint checksum, ErrorCode expected)
    {
        ControllerBench bench = ControllerBench.WithBrokers(0);
        bench.Quorum.History = new QuorumHistory(5, 1);
        Introduction broker = new(new ReplicaKey(0, default), new QuorumHistory(5, checksum));

        var response = bench.Call<BrokerRegistrationResponse>(broker.AddTo(ControllerBench.Registration(0, 1)), 4);

        Assert.Equal(expected, response.ErrorCode);
    }

    [Fact]
    public void Registration_OldIncarnationHasOnlyRegistered_IsADuplicate()
    {
        ControllerBench bench = ControllerBench.WithBrokers(0);
        bench.RegisterBroker(0);

        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, bench.RegisterBroker(0, 2, connection: 50).ErrorCode);
    }

    [Fact]
    public void ControlledShutdown_OfAFencedBroker_MayStopAtOnceAndStaysFenced()
    {
        ControllerBench bench = ControllerBench.WithBrokers(0);
        bench.RegisterBroker(0);

        Assert.True(bench.Heartbeat(0, wantShutDown: true).ShouldShutDown);
        Assert.True(bench.Image.Cluster.Broker(0)!.IsFenced);
    }

    [Fact]
    public void Unregister_BrokerThatTheBalancerIsAboutToCordon_RemovesThatNote()
    {
        ControllerBench bench = ControllerBench.WithBrokers(2);
        bench.Inherit([.. Enumerable.Range(0, 2).Select(id => new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            Name = BalanceConfigs.PendingCordon(id),
            Value = "1",
        })]);

        bench.Call<UnregisterBrokerResponse>(new UnregisterBrokerRequest { BrokerId = 1 });

        Assert.Equal(
            [BalanceConfigs.PendingCordon(0)],
            bench.Image.Configs.Written(ConfigResource.DefaultBroker).Keys.Where(BalanceConfigs.IsRunKey));
    }
}
