using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

/// <summary>The health and the changes of a mirror that runs for long.</summary>
public sealed class StandbyTests
{
    private readonly MirroredCluster _mirror = new();

    private MetadataImage Image => _mirror.Cluster.Nodes[0].Image;

    [Fact]
    public void Health_MirrorCopiesNothing_IsYellowWithAnUnknownLag()
    {
        Assert.Equal("mirror-incomplete", Assert.Single(Reasons()).Code);
        _mirror.Start();
        Assert.Empty(Reasons());

        _mirror.Source.IsDown = true;
        Assert.False(_mirror.WaitFor(MirrorState.Unreachable).IsLagKnown);
        HealthReason reason = Assert.Single(Reasons());
        Assert.Equal((HealthStatus.Yellow, "Mirror old cannot read its source"), (reason.Status, reason.Message));
        Assert.Contains("mirror alter old' with --source-config", reason.Details![^1]);
        Assert.Contains("No contact since", reason.Details![0]);

        (_mirror.Source.IsDown, _mirror.Source.TopicId) = (false, null);
        Assert.False(_mirror.WaitFor(MirrorState.Stopped).IsLagKnown);
        Assert.Equal("mirror-stopped", Assert.Single(Reasons()).Code);

        _mirror.Failover();
        Assert.Empty(Reasons());
    }

    [Fact]
    public void Health_CopyMayLackTombstones_IsYellowUntilTheSwitch()
    {
        _mirror.Source.Origin = new() { Mirror = "first", Clusters = ["far"], MayLackTombstones = true };
        _mirror.Start().Cluster.Advance(1000);

        Assert.Contains("tombstones may be missing", Assert.Single(Reasons()).Details![0]);
        _mirror.Failover();
        Assert.Empty(Reasons());
    }

    [Fact]
    public void LostOffsets_AlsoOfAnEarlierMirror_AreYellowUntilAcceptedAndOutlastAFailover()
    {
        _mirror.Source.Origin = new() { Mirror = "first", Clusters = ["far"], Lost = 7 };
        _mirror.Source.Add();
        _mirror.Start().CatchUp();
        Assert.Contains("lost 7 offsets", Assert.Single(Reasons()).Details![0]);

        _mirror.Run(mirrors => new MirrorFindings(Image, MirroredCluster.Name).AcceptAsync(mirrors.Store));
        Assert.Empty(Reasons());

        _mirror.Source.Add(30);
        (_mirror.Source.Start, _mirror.Source.Origin.Lost) = (31, 37);
        _mirror.CatchUp();
        Assert.Contains("lost 37 offsets", Assert.Single(Reasons()).Details![0]);

        _mirror.Failover();
        Assert.Empty(Reasons());
        BrokerRequests brokers = new(_mirror.Cluster.Nodes[0].Peers, "test", TimeSpan.FromSeconds(5));
        var metadata = _mirror.Get(_ => brokers.SendAsync<MetadataResponse>(1, CopyOrigins.Request([Orders.Name])));
        Assert.True(CopyOrigins.Of(metadata!.Topics[0]) is { Lost: 37, IsAccepted: true, Clusters: [] });
    }

    [Fact]
    public void Health_TwoMirrorsOfAnOlderRelease_NamesTheirCommonProducerIds()
    {
        _mirror.Start().Run(one => one.Store.CreateAsync(new("west", new Uuid(2, 2), "west:9092", "western"), []));
        _mirror.Run(one => one.Store.CreateTopicsAsync(new("west"), [(PeerMessages.NewTopic("w", 1, 1), Uuid.Zero)]));
        Assert.Empty(MirrorHealth.Reasons(Image, []));

        MirrorsImage old =
            Image.Mirrors.KeysWith(MirrorKeys.Shift).Aggregate(Image.Mirrors, (image, key) => image.With(key, null));

        Assert.Contains(
            "ids with mirror west", MirrorHealth.Reasons(Image with { Mirrors = old }, []).First().Details![0]);
    }

    [Fact]
    public void Rehearsal_WithRecordsThatAreNotSettled_FailsAndOpensNothing()
    {
        _mirror.Source.Add();
        _mirror.Start().CatchUp();
        Rehearse();

        _mirror.Source.AddTransactional(1);

        Assert.Contains("would fail", Assert.Throws<MirrorException>(Rehearse).Message);
        Assert.Equal(MirrorState.Mirroring, _mirror.Status.State);

        void Rehearse() => _mirror.Run(mirrors => mirrors.RehearseAsync(MirroredCluster.Name, _ => true, 3000));
    }

    [Fact]
    public void Promote_SourceIsACopyThatLags_IsRefusedUntilItHasCaughtUp()
    {
        _mirror.Source.Origin = new() { Mirror = "first", Clusters = ["far"], LagAgeMs = 90_000 };
        _mirror.Source.Add();
        _mirror.Start().CatchUp();

        Assert.Contains("behind its original", Assert.Throws<MirrorException>(() => _mirror.Promote()).Message);
        _mirror.Source.Origin.LagAgeMs = 0;
        _mirror.Cluster.Advance(3000);
        Assert.Single(_mirror.Promote());
    }

    [Theory]
    [InlineData(60_000, null)]
    [InlineData(60_001, "mirror-behind")]
    public void Health_OldLag_IsAFault(long ageMs, string? code)
    {
        MirroredTopicStatus topic = new("old", "orders", MirrorState.Mirroring) { LagAgeMs = ageMs };

        Assert.Equal(code, MirrorHealth.FaultsOf([topic], DateTimeOffset.UnixEpoch)?[0].Code);
    }

    [Fact]
    public void Alter_WhileTheOldConnectionsWork_ReplacesThemAndTheWholeLogin()
    {
        _mirror.Source.Add();
        _mirror.Start().CatchUp();
        ScriptedSource moved = new(_mirror.Cluster.Time);
        moved.Batches.AddRange(_mirror.Source.Batches);
        moved.Add();
        _mirror.Cluster.MirrorSource = moved;
        MirrorDefinition altered = Image.Mirrors.Definitions[MirroredCluster.Name] with { Revision = 1 };

        _mirror.Run(mirrors => mirrors.Store.AlterAsync(altered, [7]));
        _mirror.Run(mirrors => mirrors.Store.AlterAsync(altered, [7]));

        Assert.Throws<MirrorException>(() => _mirror.Run(mirrors => mirrors.Store.AlterAsync(altered, [8])));
        Assert.Equal([7], Image.Mirrors.LoginOf(MirroredCluster.Name));
        _mirror.Cluster.AdvanceUntil(() => _mirror.Cluster.Log(3).HighWatermark == 2);
    }

    private IEnumerable<HealthReason> Reasons() => MirrorHealth.Reasons(
        Image,
        MirrorHealth.FaultsOf(_mirror.Cluster.Nodes[1].Mirrors().DescribeLocal(), DateTimeOffset.UnixEpoch) ?? []);
}
