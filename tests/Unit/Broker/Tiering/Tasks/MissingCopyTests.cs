using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Tests.Unit.Broker.Tiering.Tasks;

/// <summary>Objects that vanish from the store, or change their size, after their upload.</summary>
public sealed class MissingCopyTests : TieredCase
{
    private const string Code = "remote-copies-missing";

    // Past the first comparison of the whole list. The next one is more than a minute later.
    private const int AfterListingMs = 30 * RoundMs;

    [Theory]
    [InlineData(ObjectNames.Log, false)]
    [InlineData(ObjectNames.Log, true)]
    [InlineData(ObjectNames.Indexes, false)]
    [InlineData(ObjectNames.Indexes, true)]
    [InlineData(ObjectNames.Manifest, false)]
    [InlineData(ObjectNames.Manifest, true)]
    [Trait("Category", "Slow")]
    public void Object_IsLostBetweenTwoListings_IsUploadedAgainBeforeItsSegmentGoes(string ending, bool isCut)
    {
        FillAndKeep();
        Cluster.Advance(AfterListingMs);
        string key = FirstKey(ending);
        Cluster.Store[key] = isCut ? Cluster.Store[key]![..^1] : null;

        Configure("local.retention.bytes=1");
        AwaitTiered();

        Cluster.AdvanceUntil(() => Causes(Code).Length == 0);
        Assert.Equal((6, null), (Objects.Count, Cluster.Store[key]));
        AssertReadsBack();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Objects_AreLostLongBeforeTheirSegmentsAreDue_AreUploadedAgainByOneReplica()
    {
        FillAndKeep();
        Objects.ForEach(entry => Cluster.Store[entry.Key] = null);

        Cluster.AdvanceUntil(() => Objects.Count == 6);
        Cluster.Advance(AfterListingMs);

        Assert.Equal((6, 2), (Objects.Count, Status.RemoteSegments));
        Assert.Empty(Causes(Code));
    }

    [Fact]
    public void Object_IsLostAndOnlyAFollowerHasItsSegment_IsUploadedByThatFollower()
    {
        Create();
        Cluster.IsHidden = (node, key) => node == 3 && key.Contains($"/{0:D20}-", StringComparison.Ordinal);
        Write((2 * PerSegment) + 1);
        Cluster.AdvanceUntil(() => Cluster.Log(1).SegmentCount == 1 && Cluster.Log(2).SegmentCount == 1);
        string key = FirstKey(ObjectNames.Log);
        (Cluster.Store[key], Cluster.IsHidden) = (null, null);

        // The leader sees the upload unfinished for some rounds, and must not take it for remains.
        TaskCompletionSource response = new();
        Faults.After = (call, written) =>
            call == StoreCall.Write && ObjectNames.TryParse(written, "", out _) ? response.Task : Task.CompletedTask;
        Cluster.AdvanceUntil(() => Objects.Count == 6);
        Cluster.Advance(10 * RoundMs);
        Assert.Equal((6, 0), (Objects.Count, Cluster.Log(3).LocalStartOffset));
        Cluster.Run(response.SetResult);

        AwaitTiered();
        Cluster.AdvanceUntil(() => Causes(Code).Length == 0);
        AssertReadsBack();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Object_IsLostAndNoReplicaHasItsSegment_IsNamedUntilItIsBack()
    {
        Create();
        Write((2 * PerSegment) + 1);
        AwaitTiered();
        string key = FirstKey(ObjectNames.Log);
        byte[] bytes = Cluster.Store[key]!;
        Cluster.Store[key] = null;

        Cluster.AdvanceUntil(() => Causes(Code).Length > 0);
        Write(PerSegment);
        AwaitTiered();
        Assert.Contains(key, Assert.Single(Causes(Code)), StringComparison.Ordinal);
        Assert.Contains(key, LeaderLog.RemoteDamage, StringComparison.Ordinal);

        Cluster.Store[key] = bytes;
        Cluster.AdvanceUntil(() => Causes(Code).Length == 0);
        Assert.Null(LeaderLog.RemoteDamage);
        AssertReadsBack();
    }

    [Fact]
    public void Store_IsDownWhenASegmentIsDue_TheSegmentStays()
    {
        FillAndKeep();
        Faults.Outage = ObjectStoreError.Unavailable;

        Configure("local.retention.bytes=1");
        Cluster.Advance(10 * RoundMs);

        Assert.All([1, 2, 3], broker => Assert.Equal(0, Cluster.Log(broker).LocalStartOffset));
        Faults.Heal();
        AwaitTiered();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void UnlistedObject_WhoseListedCopyIsLost_Stays()
    {
        Create();
        Write(PerSegment + 1);
        AwaitTiered();
        string unlisted = RemoteDeletionTests.KeyOf(Orders.Name, LeaderLog.TopicId, 0, ObjectNames.Log);
        Cluster.Store[FirstKey(ObjectNames.Log)] = null;
        Cluster.Store[unlisted] = [1];

        Cluster.AdvanceUntil(() => Causes(Code).Length > 0);
        Cluster.Advance(AfterListingMs);

        Assert.NotNull(Cluster.Store[unlisted]);
    }

    private void FillAndKeep()
    {
        Create(3, "local.retention.bytes=-1");
        Write((2 * PerSegment) + 1);
        Cluster.AdvanceUntil(() => LeaderLog.HighestTieredOffset == (2 * PerSegment) - 1);
    }

    private string FirstKey(string ending) =>
        Objects.Find(entry => entry.Key.EndsWith(ending, StringComparison.Ordinal)).Key;
}
