using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Mirroring;

public sealed class MirrorRecordTests
{
    private readonly MirroredCluster _mirror = new();

    private ManualCluster Cluster => _mirror.Cluster;

    private ScriptedSource Source => _mirror.Source;

    [Fact]
    public void Batches_WithGapsAndBeyondOurLimits_KeepTheirOffsetsAndRecords()
    {
        Source.Add(3, options: new() { LastOffset = 5, ProducerId = 9, ProducerEpoch = 0, BaseSequence = 0 });
        Source.Add(gap: 10, valueBytes: 5000);
        Source.Add(0, options: new() { LastOffset = 20 });
        Source.Add(gap: 1L << 40);

        _mirror.Start(("max.message.bytes", "100"), ("message.timestamp.type", "LogAppendTime")).CatchUp();

        foreach (byte[] original in Source.Batches)
        {
            using var read = Cluster.Log(3).Read(ScriptedSource.View(original).BaseOffset, 1, Source.End, true);
            RecordBatchView copy = ScriptedSource.View(read.Records.ToArray());
            Assert.True(copy.IsCrcValid());
            Assert.Equal((ScriptedSource.View(original).BaseOffset, 0), (copy.BaseOffset, copy.PartitionLeaderEpoch));
            Assert.Equal(original[21..43], copy.Bytes[21..43].ToArray());
            Assert.Equal(original[51..], copy.Bytes[51..].ToArray());
        }

        Assert.InRange(Assert.Single(Cluster.Log(3).Producers.Active).ProducerId, 1L << 56, 1L << 58);
        Assert.Equal((0, 0, null), (_mirror.Status.Lag, _mirror.Status.Lost, _mirror.Status.Reason));
    }

    [Theory]
    [InlineData(103)]
    [InlineData(105)]
    public void LogStart_InsideABatchOrAtTheEnd_IsOursAndIsNotLost(long start)
    {
        Source.Add(5, gap: 100);
        Source.Start = start;

        _mirror.Start().CatchUp();

        Assert.Equal(0, _mirror.Status.Lost);
    }

    [Fact]
    public void Retention_OfTheSourcePassesUs_CountsTheOffsetsAndEndsTheirTransactions()
    {
        Source.AddTransactional(1);
        _mirror.Start().CatchUp();
        Source.Add(30);
        Source.Add(2);
        Source.Start = 31;

        _mirror.CatchUp();

        Assert.Equal((MirrorState.Mirroring, 30), (_mirror.Status.State, _mirror.Status.Lost));
        Assert.Equal(33, Cluster.Log(2).LastStableOffset);
    }

    [Fact]
    public void Retention_OfOurOwn_WaitsUntilTheTopicIsWritable()
    {
        Source.Add(3);
        _mirror.Start(("retention.ms", "1")).Cluster.Advance(3000);
        Assert.Equal(0, Cluster.Log(1).LogStartOffset);

        _mirror.Promote();

        Cluster.AdvanceUntil(() => Cluster.Log(1).LogStartOffset == 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Source_WroteOtherRecordsAtOurOffsets_StopsTheTopicAlsoAtANewLeader(bool hasTopicIds)
    {
        Source.TopicId = hasTopicIds ? Source.TopicId : Uuid.Zero;
        Source.Add(2);
        Source.Add(2);
        _mirror.Start().CatchUp();
        Source.IsDown = true;
        Cluster.Fence(1);
        Source.Batches.RemoveAt(1);
        Source.Epoch++;
        Source.Add(2);
        Source.Add(9);
        Source.IsDown = false;

        Assert.Contains("has lost records", _mirror.WaitFor(MirrorState.Stopped).Reason, StringComparison.Ordinal);
        Assert.Equal(4, Cluster.Log(2).LogEndOffset);
        Assert.Equal(ErrorCode.PolicyViolation, Assert.Throws<MirrorException>(() => _mirror.Promote()).Error);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Source_WroteOtherRecordsInTheSameEpoch_StopsTheTopic(int batchSize)
    {
        Source.Add(2);
        _mirror.Start().CatchUp();
        Source.IsDown = true;
        Cluster.Advance(100);
        Source.Batches.Clear();
        Source.TimestampMs++;
        Source.Add(batchSize);
        Source.Add(9);
        Source.IsDown = false;

        _mirror.WaitFor(MirrorState.Stopped);

        Assert.Equal(2, Cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void Source_ChangesLeadersWithoutALoss_IsFollowed()
    {
        _mirror.Start();
        for (int change = 0; change < 3; change++)
        {
            Source.Add(2);
            _mirror.CatchUp();
            Source.Epoch += 2;
        }

        Cluster.Fence(1);
        Source.Add();

        _mirror.CatchUp(2, 3);
    }

    [Theory]
    [InlineData("deleted", true)]
    [InlineData("deleted", false)]
    [InlineData("another id", true)]
    [InlineData("falling epoch", false)]
    [InlineData("falling end", false)]
    public void Topic_IsGoneAtTheSource_StopsAndKeepsTheRecords(string change, bool hasTopicIds)
    {
        Source.TopicId = hasTopicIds ? Source.TopicId : Uuid.Zero;
        Source.Add(5);
        _mirror.Start().CatchUp();

        Source.Batches.Clear();
        Source.TopicId = change switch { "deleted" => null, "another id" => new Uuid(8, 8), _ => Uuid.Zero };
        Source.Epoch = change == "falling end" ? Source.Epoch : 0;
        Source.Add(change == "falling end" ? 1 : 50);

        Assert.NotNull(_mirror.WaitFor(MirrorState.Stopped).Reason);
        Assert.Equal((0, 5), (Cluster.Log(1).LogStartOffset, Cluster.Log(1).LogEndOffset));
        Assert.Equal([Orders.Name], _mirror.Failover().Topics);
    }

    [Fact]
    public void Source_HasAnOlderEpochOfTheSameTopic_StopsUntilItIsCurrentAgain()
    {
        Source.Add(5);
        _mirror.Start().CatchUp();

        Source.Epoch -= 2;

        Assert.Contains("restored", _mirror.WaitFor(MirrorState.Stopped).Reason, StringComparison.Ordinal);
        Source.Epoch += 2;
        Source.Add();
        _mirror.CatchUp();
    }

    [Theory]
    [InlineData("third", 1)]
    [InlineData("theirs", 2)]
    public void Address_LeadsToAnotherCluster_StopsUntilTheSourceIsBack(string id, long foundedMs)
    {
        _mirror.Start().Source.IsDown = true;
        Cluster.Advance(100);
        (Source.ClusterId, Source.FoundedMs, Source.IsDown) = (id, foundedMs, false);
        Source.Add();

        Assert.Contains(id, _mirror.WaitFor(MirrorState.Stopped).Reason, StringComparison.Ordinal);
        Assert.Equal(0, Cluster.Log(1).LogEndOffset);

        (Source.ClusterId, Source.FoundedMs) = ("theirs", 1);
        _mirror.CatchUp();
    }

    [Fact]
    public void Batch_WithAWrongChecksum_StopsAfterTheGoodOnes()
    {
        Source.Add(2);
        Source.Add(options: new() { ProducerId = 3, ProducerEpoch = 0, BaseSequence = 0 })[^1] ^= 1;
        Source.Add();

        Assert.Contains("offset 2", _mirror.Start().WaitFor(MirrorState.Stopped).Reason, StringComparison.Ordinal);
        Assert.Equal(2, Cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void Batch_WithADamagedOffset_IsNotCopiedOrFetchedInALoop()
    {
        byte[] damaged = Source.Add();
        Source.Add();
        damaged[3] = 1;

        _mirror.Start().Cluster.Advance(5000);

        Assert.Contains("beyond the end", _mirror.Status.Reason, StringComparison.Ordinal);
        Assert.Equal(0, Cluster.Log(1).LogEndOffset);
        Assert.InRange(Source.Fetches, 1, 20);
    }

    /// <summary>A response of the source has four batches.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    [InlineData(4, 2)]
    [InlineData(2, -1)]
    public void Batch_ThatOverlapsAnother_StopsTheCopyUntilTheSourceIsRepaired(int index, int shift)
    {
        Array.ForEach([2, 2, 2, 2, 2, 2, 2, 2], count => Source.Add(count));
        RecordBatchMutator.SetBaseOffset(Source.Batches[index], (2 * index) + shift);

        string? reason = _mirror.Start().WaitFor(MirrorState.Stopped).Reason;

        Assert.Contains($"offset {2 * index} of orders-0 is corrupt", reason, StringComparison.Ordinal);
        Assert.InRange(Cluster.Log(1).LogEndOffset, 0, 2 * index);
        RecordBatchMutator.SetBaseOffset(Source.Batches[index], 2 * index);
        Cluster.Advance(5000);
        Assert.Equal(Source.End, Cluster.Log(1).LogEndOffset);
    }

    [Fact]
    public void Source_DeniesReading_IsNamedInTheReason()
    {
        Source.FetchError = ErrorCode.TopicAuthorizationFailed;

        Assert.Contains("needs READ", _mirror.Start().WaitFor(MirrorState.Stopped).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Source_IsDown_IsUnreachableAfter15Seconds()
    {
        _mirror.Start().Source.IsDown = true;

        Cluster.Advance(14_000);
        Assert.Equal(MirrorState.Mirroring, _mirror.Status.State);
        Cluster.Advance(1500);

        Assert.Equal(MirrorState.Unreachable, _mirror.Status.State);
        Assert.Contains("source:9092", _mirror.Status.Reason, StringComparison.Ordinal);
        Assert.InRange(_mirror.Status.LagAgeMs, 15_000, 16_000);
    }

    [Fact]
    public void Source_Throttles_GetsNoFetchInThatTimeAndCountsAsReachable()
    {
        _mirror.Start().Source.ThrottleMs = 20_000;
        Cluster.Advance(100);
        int fetches = Source.Fetches;

        Cluster.Advance(19_000);

        Assert.Equal((fetches, MirrorState.Mirroring), (Source.Fetches, _mirror.Status.State));
    }

    [Fact]
    public void Followers_FallBehind_PauseTheCopy()
    {
        _mirror.Start().Cluster.PauseReplication(3);
        Enumerable.Range(0, 28).ToList().ForEach(_ => Source.Add(valueBytes: 1024 * 1024));

        Cluster.Advance(2000);
        Assert.InRange(Cluster.Log(1).LogEndOffset, 16, 24);
        Assert.Equal(28, _mirror.Status.Lag);

        Cluster.ResumeReplication(3);
        _mirror.CatchUp();
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(5, true)]
    public void CompactedTopic_LagsForTooLong_WarnsAndKeepsTheWarningIfRecordsWereRemoved(int gap, bool isKept)
    {
        Source.Add();
        _mirror.Start(("cleanup.policy", "compact"), ("delete.retention.ms", "3000")).CatchUp();
        Source.IsDown = true;
        Cluster.Advance(4000);
        Assert.Contains("delete.retention.ms", _mirror.Status.Reason, StringComparison.Ordinal);

        Source.Add(gap: gap);
        Source.IsDown = false;
        _mirror.CatchUp();

        Assert.Equal((null, isKept), (_mirror.Status.Reason, _mirror.Status.Lack is not null));
    }
}
