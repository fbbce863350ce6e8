using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tests.Unit.Log.Remote;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Catalog;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>Only the proof of a deletion deletes in the store.</summary>
public sealed class RemoteStrayTests : TieredCase
{
    private const int BarrierMs = 5000;

    private OwnObjects Own => new(Cluster.Store, "");

    private RemotePartition First => new(Orders.Name, LeaderLog.TopicId, 0);

    private RemoteStray[] Strays =>
        [.. Cluster.Nodes.Skip(1).SelectMany(node => node.TierStats()!.Strays()).Distinct()];

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Partition_ThatTheMetadataLacks_StaysUntilItIsMarked(bool isTopicKnown, bool isInCatalog)
    {
        Fill();
        RemotePartition lost = isTopicKnown ? First with { Index = 1 } : new("lost", new Uuid(9, 9), 0);
        RemoteSegment segment = Plant(lost, 0, 3, epoch: 0);
        if (isInCatalog)
        {
            Record(segment);
        }

        Cluster.AdvanceUntil(() => Strays.Length > 0);
        Cluster.Advance(BarrierMs);
        Assert.Equal([new RemoteStray(lost.Topic, StrayKind.Unknown)], Strays);
        Assert.Equal(9, Objects.Count);
        Assert.Equal(isTopicKnown, Cluster.Store[Own.HoldOf(lost)] is not null);

        // A mark does nothing to a partition that exists.
        Cluster.Store[Own.DeletionOf(First.TopicId)] = isTopicKnown ? null : [];
        Cluster.Store[Own.DeletionOf(lost.TopicId, lost.Index)] = [];
        Cluster.AdvanceUntil(() => Strays.Length == 0 && Objects.Count == 6);
        AssertReadsBack();
    }

    [Theory]
    [InlineData("upload", null)]
    [InlineData("local deletion", 0)]
    [InlineData("new leader", null)]
    public void Mark_OfALivingPartition_GoesBeforeAnythingReliesOnTheStore(string step, int? index)
    {
        Fill();
        if (step == "local deletion")
        {
            Configure("local.retention.bytes=-2", "local.retention.ms=-2");
            Write(PerSegment);
            Cluster.AdvanceUntil(() => Objects.Count == 9);
        }

        (string mark, int objects) = (Own.DeletionOf(First.TopicId, index), Objects.Count);
        Cluster.Store[mark] = [];
        if (step == "upload")
        {
            Write(PerSegment);
        }
        else if (step == "new leader")
        {
            Move(2, 1, 3);
        }
        else
        {
            Configure("local.retention.bytes=1");
        }

        Cluster.AdvanceUntil(() =>
            Cluster.Store[mark] is null || Objects.Count > objects || LeaderLog.LocalStartOffset > 2 * PerSegment);
        Assert.Null(Cluster.Store[mark]);
        AwaitTiered();
        AssertReadsBack();
    }

    [Theory]
    [InlineData(0, 7, 0, false)]
    [InlineData(4, 11, 0, true)]
    [InlineData(0, 3, 5, true)]
    public void Segment_ThatTheCatalogLacks_GoesOnlyIfOthersHoldAllOfIt(long start, long end, int epoch, bool stays)
    {
        Fill();
        Plant(First, start, end, epoch);

        Cluster.AdvanceUntil(() => Strays.Length > 0 || Objects.Count == 6);

        Assert.Equal(stays ? 9 : 6, Objects.Count);
        Assert.Equal(stays ? [new RemoteStray(Orders.Name, StrayKind.Unlisted)] : [], Strays);
    }

    [Fact]
    public void OldLog_WithoutItsManifest_StaysAndIsNamedUntilTheHoldEnds()
    {
        Fill();
        string key = RemoteDeletionTests.KeyOf(Orders.Name, First.TopicId, 99, ObjectNames.Log);
        Cluster.Store[Own.HoldOf(First)] = [];
        Cluster.Store.Put(key, [1], Cluster.Time.GetUtcNow().AddDays(-2));

        Cluster.AdvanceUntil(() => Strays.Contains(new(Orders.Name, StrayKind.Unlisted)));
        Assert.NotNull(Cluster.Store[key]);

        Cluster.Store[Own.HoldOf(First)] = null;
        Cluster.AdvanceUntil(() => Cluster.Store[key] is null);
    }

    [Fact]
    public void Tiering_EndsWithoutTheWishToDelete_KeepsTheHistoryAlsoWhenItIsOnAgain()
    {
        Fill();
        Configure("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        Configure("remote.log.delete.on.disable=false");
        Cluster.AdvanceUntil(() => Strays.Length > 0);

        Configure("remote.storage.enable=true");
        Move(2, 1, 3);
        Write(PerSegment);
        AwaitTiered();
        Cluster.Advance(BarrierMs);

        Assert.Equal([new RemoteStray(Orders.Name, StrayKind.Held)], Strays);
        Assert.Equal(3 * SegmentBytes, TierPoint.Read(Cluster.Store, Orders.Name).Batches.Length);
        Cluster.Store[Own.HoldOf(First)] = null;
        Cluster.AdvanceUntil(() => Strays.Length == 0 && Objects.Count == 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Retention_DiffersFromTheDescribedOne_WaitsOnlyIfThatMetadataIsLost(bool isLost)
    {
        Fill();
        LogDescription stored = LogDescription.TryParse(Cluster.Store[Own.DescriptionOf(First)])!;
        Faults.Outage = ObjectStoreError.Unavailable;
        Move(2, 1, 3);
        Configure("retention.bytes=1");
        Cluster.Store[Own.DescriptionOf(First)] = (isLost ? stored with { BrokerEpochs = [] } : stored).ToBytes();
        Faults.Heal();

        Cluster.AdvanceUntil(() => Strays.Length > 0 || Objects.Count == 0);
        Cluster.Advance(10 * RoundMs);

        AssertReadsBack(isLost ? 0 : 2 * PerSegment);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(PerSegment + 1, true)]
    [InlineData(PerSegment + 1, false)]
    public void Description_GoesWithItsTopicOrItsTiering(int records, bool deletesTopic)
    {
        Create();
        Write(records);
        Cluster.Advance(BarrierMs);
        string key = Own.DescriptionOf(First);
        Assert.Equal(records, LogDescription.TryParse(Cluster.Store[key])!.End);

        if (deletesTopic)
        {
            DeleteTopic();
        }
        else
        {
            Configure("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        }

        Cluster.AdvanceUntil(() => Strays.Length > 0 || (Cluster.Store[key] is null && Objects.Count == 0));
        Assert.Empty(Strays);
    }

    private void Fill()
    {
        StartNodes("remote.log.manager.task.interval.ms=300");
        Create();
        Write((2 * PerSegment) + 1);
        AwaitTiered();
        Cluster.Advance(4 * RoundMs);
    }

    private RemoteSegment Plant(RemotePartition partition, long start, long end, int epoch)
    {
        RemoteSegment segment = new()
        {
            Partition = partition,
            Id = new Uuid(3, 4),
            StartOffset = start,
            EndOffset = end,
            MaxTimestampMs = 0,
            SizeBytes = 1,
            Epochs = [new(epoch, start)],
        };
        Assert.True(new SegmentStore(Cluster.Store, new LayoutOptions())
            .UploadAsync(segment, new BytesContent(new byte[1]), new ReadOnlyMemory<byte>[5], default)
            .IsCompletedSuccessfully);
        return segment;
    }

    private void Record(RemoteSegment segment)
    {
        using RecordBatchBuilder batch = new();
        batch.Append(0, null, SegmentRecords.Encode(segment));
        batch.Append(0, null, SegmentRecords.Encode(segment with { State = RemoteSegmentState.CopyFinished }));
        Assert.True(Cluster.Nodes[0].Image.Topics.TryGet(TopicNames.RemoteLogMetadata, out TopicImage? catalog));
        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = Orders.TimeoutMs,
            TopicData = [new() { TopicId = catalog.Id, PartitionData = [new() { Records = batch.Build().ToArray() }] }],
        };
        ProduceResponse response = Cluster.Call<ProduceResponse>(request, catalog.Partitions[0].Leader);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
