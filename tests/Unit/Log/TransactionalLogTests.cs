using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Transactions in one log: last stable offset, aborted transactions, markers (KIP-98, KIP-890).</summary>
public sealed class TransactionalLogTests : IDisposable
{
    private readonly LogFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void LastStableOffset_StopsAtTheFirstOpenTransaction()
    {
        using PartitionLog log = _fixture.Open();
        log.AppendAsLeader(_fixture.Batch(3), 0);
        Append(log, 7, 0, 0, 2);
        Append(log, 8, 0, 0, 2);
        log.SetHighWatermark(7);
        Assert.Equal(3, log.LastStableOffset);

        End(log, 7, 0, isCommit: true);
        Assert.Equal(3, log.LastStableOffset);
        log.SetHighWatermark(8);
        Assert.Equal(5, log.LastStableOffset);

        End(log, 8, 0, isCommit: false);
        log.SetHighWatermark(9);
        Assert.Equal(9, log.LastStableOffset);
    }

    /// <summary>ListOffsets reads the two in this order, to see whether a new leader knows its end.</summary>
    [Fact]
    public async Task LastStableOffset_ReadAfterANewHighWatermark_IsAsNew()
    {
        using PartitionLog log = _fixture.Open();
        Task writer = Task.Run(() =>
        {
            for (int producer = 1; producer <= 20_000; producer++)
            {
                Append(log, producer, 0, 0, 1);
                End(log, producer, 0, isCommit: true);
                log.SetHighWatermark(log.LogEndOffset);
            }
        });
        long behind = 0;
        while (behind <= 0 && !writer.IsCompleted)
        {
            Thread.SpinWait(1); // Under Wine, the garbage collector cannot stop a loop that never calls the runtime.
            behind = log.HighWatermark - log.LastStableOffset;
        }

        await writer;
        Assert.True(behind <= 0, $"the last stable offset was {behind} behind");
    }

    [Fact]
    public void LastStableOffset_NeverPassesTheHighWatermark()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 0, 0, 2);
        End(log, 7, 0, isCommit: true);
        log.SetHighWatermark(2);

        Assert.Equal(0, log.LastStableOffset);
    }

    [Fact]
    public void AbortedTransactions_WhereverTheReadStarts_AreNamed()
    {
        using PartitionLog log = _fixture.Open();
        AppendTwoAbortedAndOneCommitted(log);

        for (long start = 0; start < 5; start++)
        {
            Assert.Contains((7, 0L), Aborted(log, start));
        }

        Assert.Equal([(8, 3L)], Aborted(log, 5));
        Assert.Equal([(8, 3L)], Aborted(log, 7));
        Assert.Empty(Aborted(log, 8));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AbortedTransactions_AcrossRollsAndRestarts_AreNamed(bool isClean)
    {
        _fixture.Options = _fixture.Options with { SegmentBytes = 250 };
        using (PartitionLog log = _fixture.Open())
        {
            AppendTwoAbortedAndOneCommitted(log);
            Assert.True(log.SegmentCount > 2);
            if (isClean)
            {
                await log.CloseAsync();
            }
        }

        using PartitionLog again = _fixture.Open(isClean, highWatermark: 9);
        Assert.Equal([(7, 0L), (8, 3L)], Aborted(again, 0).Distinct());
        Assert.Equal([(8, 3L)], Aborted(again, 6).Distinct());
        Assert.Equal(9, again.LastStableOffset);
    }

    [Fact]
    public async Task OpenTransaction_AfterRestart_IsStillOpen()
    {
        using (PartitionLog log = _fixture.Open())
        {
            Append(log, 7, 4, 0, 2);
            await log.CloseAsync();
        }

        using PartitionLog again = _fixture.Open(highWatermark: 2);
        Assert.Equal(0, again.LastStableOffset);
        Assert.True(again.HasOpenTransaction(7, 4));
    }

    [Fact]
    public void Truncation_OfAMarker_OpensItsTransactionAgain()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 0, 0, 2);
        End(log, 7, 0, isCommit: false);
        log.TruncateTo(2);
        log.SetHighWatermark(2);

        Assert.Equal(0, log.LastStableOffset);
        Assert.Empty(Aborted(log, 0));
        End(log, 7, 0, isCommit: true);
        Assert.Empty(Aborted(log, 0));
    }

    [Fact]
    public void Marker_OfAZombieCoordinator_IsRefused()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 0, 0, 1);
        Assert.Equal(ErrorCode.None, End(log, 7, 0, isCommit: true, coordinatorEpoch: 5).Error);
        Append(log, 7, 0, 1, 1);

        Assert.Equal(
            ErrorCode.TransactionCoordinatorFenced, End(log, 7, 0, isCommit: true, coordinatorEpoch: 4).Error);
    }

    [Fact]
    public void Marker_OfAnEarlierTransaction_DoesNotEndALaterOne()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 3, 0, 1);

        Assert.Equal(ErrorCode.InvalidProducerEpoch, End(log, 7, 2, isCommit: true).Error);
        Assert.Equal(ErrorCode.InvalidProducerEpoch, End(log, 7, 3, isCommit: true, bumpsEpoch: true).Error);
        Assert.Equal(ErrorCode.None, End(log, 7, 4, isCommit: true, bumpsEpoch: true).Error);
        Assert.Equal(ErrorCode.None, End(log, 7, 4, isCommit: true, bumpsEpoch: true).Error);
    }

    [Fact]
    public void PlainBatch_OfAProducerInATransaction_IsRefused()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 0, 0, 1);

        Assert.Equal(ErrorCode.InvalidTxnState, log.AppendAsLeader(_fixture.Idempotent(7, 0, 1), 0).Error);
    }

    [Fact]
    public void LateBatch_AfterItsMarker_IsRefused()
    {
        using PartitionLog log = _fixture.Open();
        long token = log.StartVerification(7, 0, 0, bumpsEpoch: false)!.Value;
        End(log, 7, 0, isCommit: false);

        Assert.Equal(ErrorCode.InvalidTxnState, AppendChecked(log, token).Error);
        Assert.Equal(ErrorCode.InvalidTxnState, AppendChecked(log, 0).Error);
        long again = log.StartVerification(7, 0, 0, bumpsEpoch: false)!.Value;
        Assert.Equal(ErrorCode.None, AppendChecked(log, again).Error);
        Assert.Equal(0, log.StartVerification(7, 0, 1, bumpsEpoch: false));
    }

    [Fact]
    public void LaterSequence_OfANewProducer_WaitsForTheEarlierOne()
    {
        using PartitionLog log = _fixture.Open();
        Assert.NotNull(log.StartVerification(7, 0, 0, bumpsEpoch: false));
        long token = log.StartVerification(7, 0, 1, bumpsEpoch: false)!.Value;

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendChecked(log, token, sequence: 1).Error);
        Assert.Equal(ErrorCode.None, AppendChecked(log, token).Error);
        Assert.Equal(ErrorCode.None, AppendChecked(log, 0, sequence: 1).Error);
    }

    [Fact]
    public void LateOffsets_AfterTheirMarker_AreRefused()
    {
        using PartitionLog log = _fixture.Open();
        long token = log.StartVerification(7, 0, -1, bumpsEpoch: true)!.Value;
        End(log, 7, 0, isCommit: true);

        Assert.Equal(ErrorCode.InvalidTxnState, AppendChecked(log, token, AppendOrigin.Coordinator).Error);
        Assert.False(log.HasOpenTransaction(7, 0));
        long again = log.StartVerification(7, 1, -1, bumpsEpoch: true)!.Value;
        Assert.Equal(ErrorCode.None, AppendChecked(log, again, AppendOrigin.Coordinator, epoch: 1).Error);
        Assert.Equal(ErrorCode.None, AppendChecked(log, 0, AppendOrigin.Coordinator, epoch: 1).Error);
    }

    [Fact]
    public void Verification_OfAnEpochBeforeTheLastOne_IsNotStarted()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 3, 0, 1);

        Assert.Null(log.StartVerification(7, 2, 0, bumpsEpoch: true));
        Assert.Equal(0, log.StartVerification(7, 3, 0, bumpsEpoch: true));
        Assert.NotNull(log.StartVerification(7, 4, 0, bumpsEpoch: true));
    }

    /// <summary>In v2 a marker has the epoch of the next transaction, which may already have started.</summary>
    [Fact]
    public void MarkerOfTheTransactionBefore_LeavesTheCheckOfTheNextAlone()
    {
        using PartitionLog log = _fixture.Open();
        Append(log, 7, 0, 0, 1);
        long token = log.StartVerification(7, 1, 0, bumpsEpoch: true)!.Value;
        Assert.Equal(ErrorCode.None, End(log, 7, 1, isCommit: true, bumpsEpoch: true).Error);

        Assert.Equal(ErrorCode.None, AppendChecked(log, token, epoch: 1).Error);
        Assert.True(log.HasOpenTransaction(7, 1));
    }

    /// <summary>The producer will retry the rejected batch, and this one must not overtake it.</summary>
    [Fact]
    public void FirstBatch_AfterAnEarlierOneThatWasRefused_IsOutOfOrder()
    {
        using PartitionLog log = _fixture.Open();
        log.StartVerification(7, 0, 0, bumpsEpoch: false);
        long token = log.StartVerification(7, 0, 3, bumpsEpoch: false)!.Value;

        LogAppendResult result = log.AppendAsLeader(
            new LeaderAppend(Records(7, 0, 3, 1), IsVerificationRequired: true, Verification: token), 0);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, result.Error);
        Assert.Equal(ErrorCode.None, AppendChecked(log, token).Error);
    }

    [Theory]
    [InlineData("*index kraftsharp-aborts", null)]
    [InlineData("*index *.snapshot", null)]
    [InlineData("*.txnindex", null)]
    [InlineData("*.txnindex", 9)] // in a producer id
    public async Task TransactionIndex_IsLostOrDamaged_IsRebuiltDurably(string patterns, int? flipped)
    {
        PartitionLog log = _fixture.Open();
        AppendTwoAbortedAndOneCommitted(log);
        log.Roll();
        await log.CloseAsync();
        foreach (string path in patterns.Split(' ').SelectMany(each => Directory.GetFiles(_fixture.LogPath, each)))
        {
            byte[] bytes = await File.ReadAllBytesAsync(path);
            File.Delete(path);
            if (flipped is { } at)
            {
                bytes[at] ^= 16;
                await File.WriteAllBytesAsync(path, bytes);
            }
        }

        foreach (bool isClean in (bool[])[true, false])
        {
            using PartitionLog again = _fixture.Open(isClean, recoveryPoint: 9, highWatermark: 9);
            Assert.Equal([(7, 0), (8, 3)], Aborted(again, 0));
            Assert.Single(Directory.GetFiles(_fixture.LogPath, "*.txnindex"));
        }
    }

    [Fact]
    public async Task OffsetIndex_HasALoweredOffset_HidesNoAbort()
    {
        _fixture.Options = new LogOptions { IndexIntervalBytes = 1 };
        PartitionLog log = _fixture.Open();
        AppendTwoAbortedAndOneCommitted(log);
        await log.CloseAsync();
        string path = $"{_fixture.LogPath}/{0:D20}.index";
        byte[] index = await File.ReadAllBytesAsync(path);
        index[3] ^= 2; // the entry of offset 2
        await File.WriteAllBytesAsync(path, index);

        using PartitionLog again = _fixture.Open(highWatermark: 9);
        using LogReadResult read = again.Read(0, 1, 9, minOneBatch: true);

        Assert.Contains(again.AbortedTransactions(0, read), aborted => aborted.ProducerId == 7);
    }

    private LogAppendResult AppendChecked(
        PartitionLog log, long token, AppendOrigin origin = AppendOrigin.Client, short epoch = 0, int sequence = 0) =>
        log.AppendAsLeader(
            new LeaderAppend(
                Records(7, epoch, origin == AppendOrigin.Client ? sequence : -1, 1), origin,
                IsVerificationRequired: true, Verification: token),
            0);

    /// <summary>Appends by offset: 0-1 from producer 7, 2 from 9, 3 from 8, 4 aborts 7, 5 from 8, 6 commits 9, 7 aborts
    /// 8, 8 is non-transactional.</summary>
    private void AppendTwoAbortedAndOneCommitted(PartitionLog log)
    {
        Append(log, 7, 0, 0, 2);
        Append(log, 9, 0, 0, 1);
        Append(log, 8, 0, 0, 1);
        End(log, 7, 0, isCommit: false);
        Append(log, 8, 0, 1, 1);
        End(log, 9, 0, isCommit: true);
        End(log, 8, 0, isCommit: false);
        log.AppendAsLeader(_fixture.Batch(), 0);
        log.SetHighWatermark(9);
    }

    private void Append(PartitionLog log, long producer, short epoch, int sequence, int count) =>
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Records(producer, epoch, sequence, count), 0).Error);

    private byte[] Records(long producer, short epoch, int sequence, int count) => _fixture.Batch(
        count, options: new RecordBatchOptions
        {
            ProducerId = producer,
            ProducerEpoch = epoch,
            BaseSequence = sequence,
            IsTransactional = true,
        });

    private LogAppendResult End(
        PartitionLog log, long producer, short epoch, bool isCommit, int coordinatorEpoch = 0, bool bumpsEpoch = false)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchOptions
        {
            ProducerId = producer,
            ProducerEpoch = epoch,
            IsTransactional = true,
            IsControl = true,
        });
        ControlRecords.AppendEndTxnMarker(builder, _fixture.Clock.NowMs, isCommit, coordinatorEpoch);
        var results = new LogAppendResult[1];
        log.AppendAsLeader(
            [new LeaderAppend(builder.Build().ToArray(), AppendOrigin.Coordinator, BumpsEpoch: bumpsEpoch)],
            0, results);
        return results[0];
    }

    private static List<(int Producer, long First)> Aborted(PartitionLog log, long start)
    {
        List<(int Producer, long First)> found = [];
        for (long at = start; at < log.LastStableOffset;)
        {
            using LogReadResult read = log.Read(at, int.MaxValue, log.LastStableOffset, minOneBatch: true);
            foreach (AbortedTransaction aborted in log.AbortedTransactions(at, read))
            {
                found.Add(((int)aborted.ProducerId, aborted.FirstOffset));
            }

            var batches = new RecordBatchEnumerator(read.Records.Span);
            while (batches.MoveNext())
            {
                at = batches.Current.NextOffset;
            }
        }

        return found;
    }
}
