using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>Copying segments to the store, on good and bad days (KIP-405, KIP-956, KIP-1241).</summary>
public sealed class CopyTests : TieredCase
{
    private long CatalogEnd =>
        Cluster.Nodes[1].Replicas!.Get(new TopicPartition(TopicNames.RemoteLogMetadata, 0))!.Log.LogEndOffset;

    [Theory]
    [InlineData(ObjectStoreError.Unavailable)]
    [InlineData(ObjectStoreError.Denied)]
    [InlineData(ObjectStoreError.Full)]
    [InlineData(ObjectStoreError.NoStore)]
    public void Store_Fails_WritesContinueAndStayOnTheDisks(ObjectStoreError error)
    {
        Create();
        Faults.Outage = error;
        Write((2 * PerSegment) + 1);
        Cluster.Advance(5 * RoundMs);
        long records = CatalogEnd;
        Write(PerSegment);
        Cluster.Advance(10 * RoundMs);

        Assert.All([1, 2, 3], broker => Assert.Equal(0, Cluster.Log(broker).LocalStartOffset));
        Assert.Equal((3, records), (Status.CopyLagSegments, CatalogEnd));
        Assert.Contains("injected", Status.Error, StringComparison.Ordinal);

        Faults.Heal();
        AwaitTiered();
        Cluster.AdvanceUntil(() => Status is { RemoteSegments: 3, CopyLagBytes: 0, Error: null });
        Assert.Equal(9, Objects.Count);
        AssertReadsBack();
    }

    [Fact]
    public void Store_IsSlow_NoReplicaDropsASegmentBeforeItsCopyIsRecorded()
    {
        Create();
        TaskCompletionSource response = new();
        Faults.After = (_, key) =>
            key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal) ? response.Task : Task.CompletedTask;
        Write((2 * PerSegment) + 1);
        Cluster.Advance(10 * RoundMs);

        Assert.Equal(3, Objects.Count);
        Assert.All([1, 2, 3], broker => Assert.Equal(0, Cluster.Log(broker).LocalStartOffset));

        Cluster.Run(response.SetResult);
        AwaitTiered();
        AssertReadsBack();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Store_LosesResponsesAndWritesLate_EndsWithoutOrphans()
    {
        Create();
        (Faults.LostShare, Faults.LateShare, Faults.LateMs) = (0.15, 0.2, 500);
        Write((4 * PerSegment) + 1);
        AwaitTiered();
        Faults.Heal();
        Assert.True(Cluster.Nodes[1].TierStats()!.TotalOf(TierCounter.CopyErrors) > 0);

        Cluster.Advance(500);
        Cluster.AdvanceUntil(() => Objects.Count == 12);
        AssertReadsBack();
    }

    [Fact]
    public void Leader_ChangesDuringAnUpload_ItsLateObjectsAreDeleted()
    {
        Create();
        TaskCompletionSource request = new();
        Faults.Before = (call, _) => call == StoreCall.Write ? request.Task : Task.CompletedTask;
        Write(PerSegment + 1);
        Cluster.Advance(3 * RoundMs);
        Faults.Before = null;

        Move(2, 1, 3);
        AwaitTiered();
        Cluster.AdvanceUntil(() => Status.RemoteSegments == 1);
        Cluster.Run(request.SetResult);
        Cluster.Advance(RoundMs);

        Assert.Equal(3, Objects.Count);
        AssertReadsBack();
    }

    [Fact]
    public void Store_IsNotShared_TheFollowersKeepTheirSegmentsAndSayWhy()
    {
        Create();
        Cluster.IsHidden = (node, key) => node != 1 && ObjectNames.TryParse(key, "", out _);
        Write((2 * PerSegment) + 1);
        Cluster.Advance(50 * RoundMs);

        Assert.Equal([2 * PerSegment, 0, 0], Enumerable.Range(1, 3).Select(id => Cluster.Log(id).LocalStartOffset));
        Assert.Contains("Broker 1 has written it", Cluster.Nodes[2].TierStats()!.Blocked, StringComparison.Ordinal);
        Assert.Equal(6, Objects.Count);

        Cluster.IsHidden = null;
        AwaitTiered();
        Cluster.AdvanceUntil(() => Cluster.Nodes[2].TierStats()!.Blocked is null);
    }

    [Theory]
    [InlineData(7)] // the base offset
    [InlineData(12)] // the leader epoch
    [InlineData(500)]
    public void Segment_IsDamagedOnTheLeader_IsCopiedIntact(int position)
    {
        Create();
        Write(PerSegment);
        Damage(TieredOrders.BatchBytes + position);
        Write(1);

        Cluster.AdvanceUntil(() => State.Replicas.All(id => Cluster.Log(id).LocalStartOffset >= PerSegment));

        AssertReadsBack();
    }

    [Fact]
    public void Segment_IsDamagedOnItsOnlyReplica_IsNotCopied()
    {
        Create(replicas: 1);
        Write(PerSegment);
        Damage(500);
        Write(PerSegment + 1);

        Cluster.Advance(5 * RoundMs);

        Assert.Empty(Objects);
        Assert.Contains("Segment 0 of orders-0 is corrupt at position 0", Status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Quota_LimitsTheCopiesOfTheNode()
    {
        StartNodes(
            $"remote.log.manager.copy.max.bytes.per.second={SegmentBytes}",
            "remote.log.manager.copy.quota.window.num=1");
        Create();
        Write((5 * PerSegment) + 1);

        Cluster.Advance(2500);

        Assert.Equal(9, Objects.Count);
        Assert.Equal(2, Cluster.Nodes[1].TierStats()!.CopyThrottles.Count);
    }

    [Fact]
    public void CopyLag_InBytes_KeepsTheNewestSegmentsOut()
    {
        Create(3, "local.retention.bytes=-1", "remote.copy.lag.ms=-1", $"remote.copy.lag.bytes={SegmentBytes}");
        Write((3 * PerSegment) + 1);

        Cluster.Advance(5 * RoundMs);

        Assert.Equal((2 * PerSegment) - 1, LeaderLog.HighestTieredOffset);
    }

    [Fact]
    public void Copying_IsDisabledAndEnabledAgain_LeavesNoGap()
    {
        Create();
        Write(PerSegment + 1);
        AwaitTiered();
        Configure("remote.log.copy.disable=true", "local.retention.bytes=-2");
        Write(2 * PerSegment);
        Cluster.Advance(5 * RoundMs);
        Assert.Equal(3, Objects.Count);

        Configure("remote.log.copy.disable=false", "local.retention.bytes=1");
        AwaitTiered();
        AssertReadsBack();
    }

    private void Damage(int position)
    {
        using IStorageFile file = Cluster.Disks[1].Open(LeaderLog.Segments[0].File.Path, StorageOpenMode.Existing);
        file.Write([0x7f], position);
    }
}
