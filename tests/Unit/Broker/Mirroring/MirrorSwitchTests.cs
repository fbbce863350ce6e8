using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

public sealed class MirrorSwitchTests
{
    private readonly MirroredCluster _mirror = new MirroredCluster().Start();

    private ManualCluster Cluster => _mirror.Cluster;

    private ScriptedSource Source => _mirror.Source;

    [Fact]
    public void ClosedTopic_AnyWrite_IsAPolicyViolation()
    {
        var produced = Cluster.Connect().Produce().Result();
        var grown = Cluster.Call<CreatePartitionsResponse>(new CreatePartitionsRequest
        {
            TimeoutMs = 1000,
            Topics = [new() { Name = Orders.Name, Count = 2, Assignments = null }],
        }).Results[0];
        var deleted = Cluster.Call<DeleteRecordsResponse>(
            new DeleteRecordsRequest { Topics = [new() { Name = Orders.Name, Partitions = [new()] }] });
        var marked = Cluster.Call<WriteTxnMarkersResponse>(new WriteTxnMarkersRequest
        {
            Markers = [new() { Topics = [new() { Name = Orders.Name, PartitionIndexes = [0] }] }],
        });
        var added = Cluster.Call<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest
            {
                V3AndBelowTransactionalId = "t",
                V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
            },
            version: 3);

        Assert.All(
            [
                produced.ErrorCode, grown.ErrorCode, deleted.Topics[0].Partitions[0].ErrorCode,
                marked.Markers[0].Topics[0].Partitions[0].ErrorCode,
                (ErrorCode)added.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode,
            ],
            error => Assert.Equal(ErrorCode.PolicyViolation, error));
        Assert.All([produced.ErrorMessage, grown.ErrorMessage], text => Assert.Contains("mirror 'old'", text));
        Assert.Equal(0, Cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void Promote_AfterTheLastRecord_OpensTheTopicToAProducerWithTheSameId()
    {
        Source.Add(options: new() { ProducerId = 0, ProducerEpoch = 0, BaseSequence = 0 });

        Assert.Equal([Orders.Name], _mirror.Promote());

        var produce = Cluster.Connect().Produce(Orders.Batch(options: new()
        {
            ProducerId = 0,
            ProducerEpoch = 0,
            BaseSequence = 0,
        }));
        produce.Await();
        Assert.Equal((ErrorCode.None, 1), (produce.Result().ErrorCode, produce.Result().BaseOffset));
        Source.IsDown = true;
        Assert.Empty(_mirror.Promote());
    }

    [Theory]
    [InlineData("open transaction")]
    [InlineData("Cannot reach")]
    [InlineData("Stop the producers")]
    public void Promote_WhileTheSourceIsNotAtRest_RefusesAndCopiesOn(string cause)
    {
        if (cause == "open transaction")
        {
            Source.AddTransactional(4);
        }

        Source.IsDown = cause == "Cannot reach";

        // The record arrives between the first comparison and the hold.
        MirrorException error = Assert.Throws<MirrorException>(() => _mirror.Promote(() =>
            Task.FromResult(cause == "Stop the producers" ? Source.Add() : null)));

        Assert.StartsWith("No topic was promoted", error.Message, StringComparison.Ordinal);
        Assert.True(cause == "Stop the producers" || error.Message.Contains(cause), error.Message);
        Source.IsDown = false;
        Source.Add();
        _mirror.CatchUp();
        Assert.Equal(MirrorState.Mirroring, _mirror.Status.State);
    }

    [Fact]
    public void Hold_OfAPromotionThatDied_IsReleased()
    {
        Uuid id = Cluster.Log(1).TopicId;
        _mirror.Run(mirrors => mirrors.Store.MoveAsync(MirrorChange.Hold, new CopyOwner(MirroredCluster.Name), [id]));
        Cluster.Advance(600);
        Source.Add();

        Cluster.Advance(10_000);
        Assert.Equal(0, Cluster.Log(1).LogEndOffset);

        _mirror.CatchUp();
    }

    [Fact]
    public void Failover_BeforeItsMarkersAreReplicated_KeepsTheTopicClosed()
    {
        Source.AddTransactional(4);
        Source.Add();
        _mirror.CatchUp();
        Source.IsDown = true;
        Cluster.PauseReplication(3);

        SwitchResult first = _mirror.Failover();

        Assert.Equal([new AbortedTransactionPart(Orders.Name, 0, 4, 0)], first.Aborted);
        Assert.Equal((0, MirrorState.Stopped), (first.Topics.Count, _mirror.Status.State));
        Assert.NotNull(first.Error);

        Cluster.ResumeReplication(3);

        Assert.Equal([Orders.Name], _mirror.Failover().Topics);
        Assert.Equal((3, 3), (Cluster.Log(1).LogEndOffset, Cluster.Log(1).LastStableOffset));
    }

    [Fact]
    public void Delete_OnlyWithWritableTopics_RemovesAllState()
    {
        Assert.Throws<MirrorException>(() => _mirror.Run(mirrors => mirrors.Store.DeleteAsync(MirroredCluster.Name)));
        _mirror.Run(mirrors => mirrors.Store.SetNotesAsync(MirroredCluster.Name, [new("key", "text")]));
        _mirror.Failover();

        _mirror.Run(mirrors => mirrors.Store.DeleteAsync(MirroredCluster.Name));

        Assert.All(Cluster.Nodes[0].Image.Mirrors.Values.Keys, key => Assert.StartsWith(MirrorKeys.File, key));
        Assert.True(Cluster.Nodes[0].Image.Topics.TryGet(Orders.Name, out _));
    }

    [Fact]
    public void Topic_DeletedHere_IsCopiedAgain()
    {
        Source.Add(3);
        _mirror.CatchUp();

        Cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { TimeoutMs = 1000, Topics = [new() { Name = Orders.Name }] });
        Assert.Empty(Cluster.Nodes[1].Image.Mirrors.Topics);

        _mirror.Start().CatchUp();
    }

    [Fact]
    public void State_InASnapshotAndAfterAResetOfAllConfigs_IsTheSameAndIsNoConfig()
    {
        AlterConfigsRequest reset = new() { Resources = [new() { ResourceType = 4, ResourceName = "" }] };
        reset.Resources[0].Configs.Add(new() { Name = "min.insync.replicas", Value = "2" });
        Assert.Equal(ErrorCode.None, Cluster.Call<AlterConfigsResponse>(reset).Responses[0].ErrorCode);
        var forged = Cluster.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = 4,
                    ResourceName = "",
                    Configs = [new() { Name = "kraftsharp.mirror.state.definition.old", ConfigOperation = 1 }],
                },
            ],
        });

        MetadataImage image = Cluster.Nodes[1].Image;
        MetadataDelta replay = new(MetadataImage.Empty);
        ImageWriter.Records(image).ToList().ForEach(record => replay.Replay(record.Record));
        MetadataImage loaded = replay.Apply(image.Provenance, 0);

        Assert.Equal(ErrorCode.InvalidRequest, forged.Responses[0].ErrorCode);
        Assert.Equal(MirroredCluster.Login, loaded.Mirrors.LoginOf(MirroredCluster.Name));
        Assert.NotNull(loaded.ClosedCopy(Orders.Name));
        Assert.Equal(["min.insync.replicas"], loaded.Configs.For(ConfigResource.DefaultBroker).Keys);
    }

    [Theory]
    [InlineData("old", ErrorCode.DuplicateResource)]
    [InlineData("a/b", ErrorCode.InvalidRequest)]
    public void Create_WithABadName_IsRefused(string name, ErrorCode expected)
    {
        MirrorDefinition mirror = new(name, new Uuid(2, 2), "a:1", "other");

        Assert.Equal(
            expected,
            Assert.Throws<MirrorException>(() => _mirror.Run(mirrors => mirrors.Store.CreateAsync(mirror, []))).Error);
    }

    [Fact]
    public void Create_WhileABrokerIsApacheKafka_IsRefused()
    {
        BrokerRegistrationRequest kafka = new()
        {
            BrokerId = 9,
            ClusterId = Cluster.Nodes[0].ClusterId,
            IncarnationId = new Uuid(9, 9),
            LogDirs = [new Uuid(9, 1000)],
            Features =
            [
                .. KnownFeatures.All.Select(one => new BrokerRegistrationRequest.Feature
                {
                    Name = one.Name,
                    MinSupportedVersion = one.Supported.Min,
                    MaxSupportedVersion = one.Supported.Max,
                }),
            ],
        };
        Assert.Equal(ErrorCode.None, Cluster.Call<BrokerRegistrationResponse>(kafka, node: 0).ErrorCode);

        MirrorException error = Assert.Throws<MirrorException>(() =>
            _mirror.Run(mirrors => mirrors.Store.CreateAsync(new("second", new Uuid(2, 2), "a:1", "other"), [])));

        Assert.StartsWith("Broker 9 is Apache Kafka", error.Message, StringComparison.Ordinal);
    }
}
