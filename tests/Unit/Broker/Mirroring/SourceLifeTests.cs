using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

/// <summary>The ordinary events at a source, and the losses that look like them.</summary>
public sealed class SourceLifeTests
{
    private readonly MirroredCluster _mirror = new();

    private ManualCluster Cluster => _mirror.Cluster;

    private ScriptedSource Source => _mirror.Source;

    private MetadataImage Image => Cluster.Nodes[0].Image;

    private CopiedTopic Stored => Image.ClosedCopy(Orders.Name)!;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Topic_IsMissingForLong_ContinuesOnlyIfItsLastBatchReturns(bool isSame)
    {
        Source.TopicId = Uuid.Zero;
        Source.Add(2);
        _mirror.Start().CatchUp();
        Source.TopicId = null;
        _mirror.WaitFor(MirrorState.Stopped);

        Source.Batches.Clear();
        (Source.TopicId, Source.TimestampMs) = (Uuid.Zero, isSame ? 0 : 1);
        Source.Add(2);
        Source.Add();
        Cluster.Advance(4000);

        Assert.Equal((isSame, isSame ? 3 : 2), (Stored.IsFollowing, Cluster.Log(1).LogEndOffset));
    }

    [Theory]
    [InlineData(ErrorCode.CorruptMessage, true, "The batch at offset 2 of orders-0 is corrupt at the source.")]
    [InlineData(ErrorCode.KafkaStorageError, false, "The source has responded with KAFKA_STORAGE_ERROR for orders-0.")]
    public void Batch_IsRefusedAtEachAttempt_IsNamedUntilItArrives(ErrorCode error, bool isStopped, string reason)
    {
        Source.Add(2);
        Source.Add();
        Source.Refused = (2, error);
        _mirror.Start();
        Cluster.Advance(35_000);

        Assert.Equal((isStopped, reason), (_mirror.Status.State == MirrorState.Stopped, _mirror.Status.Reason));
        Assert.EndsWith(reason, Assert.Single(Cluster.Nodes[1].Conditions.Read()).Cause);

        Source.Refused = (long.MaxValue, ErrorCode.None);
        _mirror.CatchUp();
        Assert.Null(_mirror.Status.Reason);
        Assert.Empty(Cluster.Nodes[1].Conditions.Read());
    }

    [Fact]
    public void Topic_GetsAnId_IsKnownByItFromThenOn()
    {
        Source.TopicId = Uuid.Zero;
        Source.Add();
        _mirror.Start().CatchUp();

        Source.TopicId = new Uuid(5, 5);
        Cluster.AdvanceUntil(() => Stored.SourceTopicId == Source.TopicId);
        Source.TopicId = new Uuid(6, 6);

        Cluster.AdvanceUntil(() => !Stored.IsFollowing);
    }

    [Fact]
    public void Epoch_RisesWithoutFencingTheFetch_IsStoredBeforeItsBatches()
    {
        Source.FencesFetches = false;
        Source.Add();
        _mirror.Start().CatchUp();

        Source.Epoch++;
        Source.Add();
        _mirror.CatchUp();

        Assert.Equal(Source.Epoch, Image.Mirrors.Partition(Stored.TopicId, 0)!.SourceEpoch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leader_LacksOurLastEpoch_StopsOnlyIfAnOlderOneHasItsOffsets(bool isCompacted)
    {
        Source.Add();
        byte[] unreplicated = Source.Add();
        Source.Batches.RemoveAt(1);
        Source.Epoch++;
        Source.Add();
        _mirror.Start().CatchUp();

        Source.Epoch++;
        Source.Add();
        Source.Batches[1] = unreplicated;
        Source.Batches.RemoveRange(1, isCompacted ? 1 : 0);
        Cluster.Advance(2000);

        Assert.Equal((isCompacted, isCompacted ? 3 : 2), (Stored.IsFollowing, Cluster.Log(1).LogEndOffset));
    }

    [Theory]
    [InlineData(500, 1, false, true)]
    [InlineData(4000, 0, false, true)]
    [InlineData(4000, 1, false, false)]
    [InlineData(4000, 1, true, false)]
    public void Transaction_IsOpenDuringAPause_StopsIfAGapCanHideItsMarker(
        int pauseMs, int gap, bool hasNewLeader, bool continues)
    {
        Source.AddTransactional(1);
        _mirror.Start(("cleanup.policy", "compact"), ("delete.retention.ms", "3000")).CatchUp();
        Source.IsDown = true;
        Cluster.Advance(pauseMs);
        if (hasNewLeader)
        {
            Cluster.Fence(1);
        }

        // The gap is not in the first response.
        Enumerable.Range(0, 6).ToList().ForEach(_ => Source.Add());
        Source.Add(gap: gap);
        Source.IsDown = false;
        Cluster.Advance(4000);

        Assert.Equal((continues, continues), (Stored.IsFollowing, Cluster.Log(2).LogEndOffset == Source.End));
        Assert.Equal(continues ? 0 : Cluster.Log(2).LogEndOffset, Cluster.Log(2).LastStableOffset);
    }

    [Fact]
    public void Source_IsItselfACopy_PassesOnItsOriginAndItsAge()
    {
        Source.Origin = new() { Mirror = "first", Clusters = ["far"] };
        Assert.Equal(MirrorState.Mirroring, _mirror.Start().Status.State);
        Assert.Equal(["far"], Stored.Upstream);

        Source.Origin.SilentMs = Source.Origin.LagAgeMs = 90_000;
        Assert.Contains("'first' is 90 s", _mirror.WaitFor(MirrorState.Unreachable).Reason, StringComparison.Ordinal);

        Source.Origin = null;
        _mirror.WaitFor(MirrorState.Mirroring);
        Cluster.AdvanceUntil(() => Stored.Upstream.Count == 0);
    }

    [Fact]
    public void ProducerIds_OfCopies_AreSharedOnlyWithinOneOrigin()
    {
        _mirror.Run(mirrors => mirrors.Store.CreateAsync(new("west", new Uuid(2, 2), "west:9092", "western"), []));
        CopyOwner[] owners = [new(MirroredCluster.Name), new("west"), new("r", IsRestore: true), new("west")];

        long[] shifts = [.. owners.Select((owner, i) => ShiftOf(owner, $"t{i}"))];

        Assert.Equal((3, shifts[1]), (shifts.Distinct().Count(), shifts[3]));

        long ShiftOf(CopyOwner owner, string name)
        {
            _mirror.Run(one => one.Store.CreateTopicsAsync(owner, [(PeerMessages.NewTopic(name, 1, 1), Uuid.Zero)]));
            return Image.Mirrors.ProducerIdShift(Image.Topics.ByName[name]);
        }
    }
}
