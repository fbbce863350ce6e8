using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

public sealed class TransactionRulesTests
{
    private const long Now = 10_000;
    private const int Timeout = 60_000;
    private const short V1 = 0;
    private const short V2 = TransactionRules.EpochBumpVersion;
    private const short LastEpoch = short.MaxValue - 1;

    private static readonly TopicPartition Out = new("out", 0);

    [Fact]
    public void NewId_NeedsAProducerId_ThenStartsAtEpochZero()
    {
        Assert.True(Initialize(null, -1, -1, newProducerId: null).NeedsProducerId);

        TransactionMetadata next = Initialize(null, -1, -1).Next!;
        Assert.Equal((7L, (short)0, TransactionStatus.Empty), (next.ProducerId, next.ProducerEpoch, next.Status));
    }

    [Theory]
    [InlineData(nameof(TransactionStatus.Ongoing), 100, true)]
    [InlineData(nameof(TransactionStatus.Ongoing), 101, false)]
    [InlineData(nameof(TransactionStatus.PrepareCommit), 100, false)]
    [InlineData(nameof(TransactionStatus.CompleteCommit), 100, false)]
    public void Abort_OfOneTransaction_FencesOnlyWhileThatIsOpen(string status, long startMs, bool fences)
    {
        TransactionMetadata known = Known(Enum.Parse<TransactionStatus>(status)) with { StartTimestampMs = startMs };

        TransactionTransition result = TransactionRules.Initialize(
            known, new("x", -1, -1) { AbortsOnlyStartMs = 100 }, Timeout, null, V2, Now);

        Assert.Equal(fences, result.Next is not null);
        Assert.Equal(fences ? ErrorCode.ConcurrentTransactions : ErrorCode.InvalidTxnState, result.Error);
    }

    /// <summary>KIP-890: the next id and epoch are in use before the last markers are written, so no producer is fenced
    /// yet.</summary>
    [Theory]
    [InlineData(7, 5)]
    [InlineData(7, 6)]
    [InlineData(7, 0)]
    [InlineData(9, 0)]
    public void WhileMarkersAreOnTheirWay_EveryProducerIsToComeAgain(long id, int epoch)
    {
        TransactionalProducerId requested = new("x", id, (short)epoch);
        foreach (TransactionStatus status in (TransactionStatus[])
            [TransactionStatus.PrepareCommit, TransactionStatus.PrepareAbort])
        {
            TransactionMetadata known = Known(status);
            Assert.All(
                [
                    Initialize(known, id, (short)epoch),
                    Initialize(known, -1, -1),
                    TransactionRules.AddPartitions(known, requested, [Out], V1, Now),
                    TransactionRules.AddPartitions(known, requested, [Out], V2, Now),
                    TransactionRules.End(known, requested, isCommit: true, V2, 8, Now),
                    TransactionRules.End(known, requested, isCommit: false, V2, 8, Now),
                ],
                result => Assert.Equal(new TransactionTransition(ErrorCode.ConcurrentTransactions), result));
        }
    }

    /// <summary>The epoch is always checked for v1 producers and for verify-only requests.</summary>
    [Theory]
    [InlineData(7, 5, ErrorCode.ConcurrentTransactions)]
    [InlineData(7, 4, ErrorCode.ProducerFenced)]
    [InlineData(7, 6, ErrorCode.ProducerFenced)]
    [InlineData(9, 5, ErrorCode.InvalidProducerIdMapping)]
    public void WhileMarkersAreOnTheirWay_ProducersThatKeepTheirEpochAreKnownByIt(long id, int epoch, ErrorCode error)
    {
        TransactionalProducerId requested = new("x", id, (short)epoch);
        TransactionMetadata known = Known(TransactionStatus.PrepareCommit);

        Assert.Equal(error, TransactionRules.End(known, requested, isCommit: true, V1, null, Now).Error);
        Assert.Equal(error, TransactionRules.End(known, requested, isCommit: false, V1, null, Now).Error);
        Assert.Equal(error, TransactionRules.CheckProducer(known, requested));
    }

    [Fact]
    public void Initialize_OverAnOpenTransaction_AbortsItInAnEpochThatNobodyHas()
    {
        TransactionTransition result = Initialize(Known(TransactionStatus.Ongoing), -1, -1);

        Assert.Equal(ErrorCode.ConcurrentTransactions, result.Error);
        Assert.Equal((TransactionStatus.PrepareAbort, (short)6), (result.Next!.Status, result.Next.ProducerEpoch));
        Assert.Equal(7, Initialize(TransactionRules.Complete(result.Next, Now), -1, -1).Next!.ProducerEpoch);
    }

    /// <summary>KIP-890: the producer whose transaction is aborted here is not fenced by its own request.</summary>
    [Theory]
    [InlineData(5, 7, 6)]
    [InlineData(LastEpoch, 8, 0)]
    public void Initialize_OverOnesOwnTransaction_ContinuesInTheNextEpoch(int epoch, long producerId, int next)
    {
        TransactionMetadata open = Known(TransactionStatus.Ongoing) with { ProducerEpoch = (short)epoch };
        TransactionTransition result = Initialize(open, 7, (short)epoch);
        Assert.Equal(ErrorCode.ConcurrentTransactions, result.Error);

        TransactionMetadata aborted = TransactionRules.Complete(result.Next!, Now);
        result = Initialize(aborted, 7, (short)epoch, newProducerId: 8);
        Assert.Equal((producerId, next), (result.Next!.ProducerId, result.Next.ProducerEpoch));
        Assert.Equal(result.Next, Initialize(result.Next, 7, (short)epoch).Next);
        Assert.Equal(ErrorCode.ProducerFenced, Initialize(Initialize(aborted, -1, -1, 8).Next!, 7, (short)epoch).Error);
    }

    [Theory]
    [InlineData(V2, ErrorCode.None, 6)]
    [InlineData(V1, ErrorCode.ProducerFenced, -1)]
    public void Initialize_AgainAfterItAbortedItsOwnTransaction_GivesTheEpochOfTheAbort(
        short serverVersion, ErrorCode error, int epoch)
    {
        TransactionMetadata aborted = TransactionRules.Complete(
            TransactionRules.Fence(Known(TransactionStatus.Ongoing), serverVersion, Now), Now);

        TransactionTransition result = Initialize(aborted, 7, 5);

        Assert.Equal((error, epoch), (result.Error, result.Next?.ProducerEpoch ?? -1));
    }

    /// <summary>KIP-360: a recovering producer sends its epoch, and a zombie's old epoch is rejected.</summary>
    [Theory]
    [InlineData(5, 6, ErrorCode.None)]
    [InlineData(4, 5, ErrorCode.None)]
    [InlineData(3, -1, ErrorCode.ProducerFenced)]
    [InlineData(6, -1, ErrorCode.ProducerFenced)]
    public void Initialize_WithAnEpoch_BumpsTheCurrentOrRepeatsTheLast(int epoch, int expected, ErrorCode error)
    {
        TransactionMetadata known = Known(TransactionStatus.CompleteCommit) with { LastProducerEpoch = 4 };
        TransactionTransition result = Initialize(known, 7, (short)epoch);
        Assert.Equal((error, expected), (result.Error, result.Next?.ProducerEpoch ?? -1));
    }

    [Fact]
    public void Initialize_WithTheLastEpochUsedUp_RotatesTheProducerId()
    {
        TransactionMetadata known = Known(TransactionStatus.CompleteCommit) with { ProducerEpoch = LastEpoch };
        Assert.True(Initialize(known, -1, -1, newProducerId: null).NeedsProducerId);

        TransactionMetadata next = Initialize(known, 7, LastEpoch, newProducerId: 8).Next!;
        Assert.Equal((8L, (short)0, 7L), (next.ProducerId, next.ProducerEpoch, next.PreviousProducerId));

        // A retry after a lost response still has the old id.
        Assert.Equal(ErrorCode.None, Initialize(next, 7, LastEpoch).Error);
        Assert.Equal(ErrorCode.ProducerFenced, Initialize(next, 7, 12).Error);
        Assert.Equal(ErrorCode.ProducerFenced, Initialize(next, 9, LastEpoch).Error);
    }

    [Theory]
    [InlineData(7, 5, nameof(TransactionStatus.Empty), ErrorCode.None)]
    [InlineData(7, 5, nameof(TransactionStatus.CompleteAbort), ErrorCode.None)]
    [InlineData(7, 5, nameof(TransactionStatus.PrepareCommit), ErrorCode.ConcurrentTransactions)]
    [InlineData(7, 4, nameof(TransactionStatus.Ongoing), ErrorCode.ProducerFenced)]
    [InlineData(7, 6, nameof(TransactionStatus.Ongoing), ErrorCode.ProducerFenced)]
    [InlineData(9, 5, nameof(TransactionStatus.Ongoing), ErrorCode.InvalidProducerIdMapping)]
    public void AddPartitions_IsForTheCurrentProducerBetweenTransactions(
        long id, int epoch, string status, ErrorCode error)
    {
        TransactionTransition result = TransactionRules.AddPartitions(
            Known(Of(status)), new TransactionalProducerId("x", id, (short)epoch), [new TopicPartition("out", 1)], V2,
            Now);
        Assert.Equal(error, result.Error);
        Assert.Equal(error == ErrorCode.None, result.Next is { Status: TransactionStatus.Ongoing });
    }

    [Fact]
    public void AddPartitions_ThatAreThere_WritesNothing() => Assert.Equal(
        default, TransactionRules.AddPartitions(
            Known(TransactionStatus.Ongoing), new TransactionalProducerId("x", 7, 5), [Out], V2, Now));

    [Fact]
    public void AddPartitions_BeginsWithoutThoseOfTheTransactionBefore()
    {
        TransactionMetadata next = TransactionRules.AddPartitions(
            Known(TransactionStatus.CompleteCommit) with { Partitions = [] }, new TransactionalProducerId("x", 7, 5),
            [new TopicPartition("out", 1)], V1, Now).Next!;
        Assert.Equal([new TopicPartition("out", 1)], next.Partitions);
        Assert.Equal((Now, V1), (next.StartTimestampMs, next.ClientVersion));
    }

    [Theory]
    [InlineData(nameof(TransactionStatus.Ongoing), true, ErrorCode.None)]
    [InlineData(nameof(TransactionStatus.CompleteCommit), true, ErrorCode.None)]
    [InlineData(nameof(TransactionStatus.CompleteCommit), false, ErrorCode.InvalidTxnState)]
    [InlineData(nameof(TransactionStatus.CompleteAbort), false, ErrorCode.None)]
    [InlineData(nameof(TransactionStatus.CompleteAbort), true, ErrorCode.InvalidTxnState)]
    [InlineData(nameof(TransactionStatus.PrepareCommit), true, ErrorCode.ConcurrentTransactions)]
    [InlineData(nameof(TransactionStatus.PrepareCommit), false, ErrorCode.ConcurrentTransactions)]
    [InlineData(nameof(TransactionStatus.Empty), true, ErrorCode.InvalidTxnState)]
    [InlineData(nameof(TransactionStatus.Empty), false, ErrorCode.InvalidTxnState)]
    public void End_InOneEpoch_DependsOnTheState(string status, bool isCommit, ErrorCode error)
    {
        TransactionTransition result = End(Known(Of(status)), 5, isCommit, V1);
        Assert.Equal(error, result.Error);
        Assert.Equal(5, result.Next?.ProducerEpoch ?? 5);
        Assert.Equal(ErrorCode.ProducerFenced, End(Known(Of(status)), 4, isCommit, V1).Error);
    }

    [Fact]
    public void End_WithAnEpochATransaction_IsKnownWhenItComesAgain()
    {
        TransactionMetadata prepared = End(Known(TransactionStatus.Ongoing), 5, isCommit: true, V2).Next!;
        Assert.Equal((TransactionStatus.PrepareCommit, (short)6), (prepared.Status, prepared.ProducerEpoch));
        Assert.Equal(ErrorCode.ConcurrentTransactions, End(prepared, 5, isCommit: true, V2).Error);
        Assert.Equal(ErrorCode.ConcurrentTransactions, End(prepared, 5, isCommit: false, V2).Error);

        TransactionMetadata complete = TransactionRules.Complete(prepared, Now);
        Assert.Equal(default, End(complete, 5, isCommit: true, V2));
        Assert.Equal(ErrorCode.InvalidTxnState, End(complete, 5, isCommit: false, V2).Error);
        Assert.Equal(ErrorCode.ProducerFenced, End(complete, 4, isCommit: true, V2).Error);
    }

    /// <summary>KIP-890: a delayed request of an earlier transaction has no effect on the one that is open.</summary>
    [Fact]
    public void DelayedRequests_OfAnEarlierTransaction_AreFenced()
    {
        TransactionMetadata open = Known(TransactionStatus.Ongoing);
        Assert.Equal(ErrorCode.ProducerFenced, End(open, 4, isCommit: true, V2).Error);
        Assert.Equal(ErrorCode.ProducerFenced, End(open, 4, isCommit: false, V2).Error);
        Assert.Equal(
            ErrorCode.ProducerFenced,
            TransactionRules.AddPartitions(open, new TransactionalProducerId("x", 7, 4), [Out], V2, Now).Error);
    }

    [Fact]
    public void End_OfNothing_MayOnlyAbort_AndFencesWhatIsOnItsWay()
    {
        TransactionMetadata known = Known(TransactionStatus.CompleteCommit) with { Partitions = [] };
        Assert.Equal(ErrorCode.InvalidTxnState, End(known, 5, isCommit: true, V2).Error);
        Assert.Equal(6, End(known, 5, isCommit: false, V2).Next!.ProducerEpoch);
    }

    [Fact]
    public void End_InTheLastEpoch_RotatesTheProducerId_OnceTheMarkersAreWritten()
    {
        TransactionMetadata known = Known(TransactionStatus.Ongoing) with { ProducerEpoch = LastEpoch };
        Assert.True(End(known, LastEpoch, isCommit: true, V2, newProducerId: null).NeedsProducerId);

        TransactionMetadata prepared = End(known, LastEpoch, isCommit: true, V2, newProducerId: 8).Next!;
        Assert.Equal((7L, short.MaxValue, 8L), (prepared.ProducerId, prepared.ProducerEpoch, prepared.NextProducerId));

        TransactionMetadata complete = TransactionRules.Complete(prepared, Now);
        Assert.Equal((8L, (short)0, 7L), (complete.ProducerId, complete.ProducerEpoch, complete.PreviousProducerId));
        Assert.Equal(default, End(complete, LastEpoch, isCommit: true, V2));
        Assert.Equal(ErrorCode.InvalidTxnState, End(complete, LastEpoch, isCommit: false, V2).Error);
    }

    [Fact]
    public void TheNewIdAfterTheLastEpoch_IsTakenFromItsFirstRequest()
    {
        TransactionMetadata known = Known(TransactionStatus.Ongoing) with { ProducerEpoch = LastEpoch };
        TransactionMetadata prepared = End(known, LastEpoch, isCommit: true, V2, newProducerId: 8).Next!;
        TransactionalProducerId next = new("x", 8, 0);
        Func<TransactionMetadata, TransactionTransition>[] requests =
        [
            state => Initialize(state, 8, 0),
            state => TransactionRules.AddPartitions(state, next, [Out], V2, Now),
            state => TransactionRules.End(state, next, isCommit: false, V2, 9, Now),
        ];

        Assert.All(requests, request => Assert.Equal(ErrorCode.ConcurrentTransactions, request(prepared).Error));
        TransactionMetadata complete = TransactionRules.Complete(prepared, Now);
        Assert.All(requests, request => Assert.Equal(ErrorCode.None, request(complete).Error));
    }

    /// <summary>After a timeout in the last epoch, EndTxn returns a new producer id because no epoch is left.</summary>
    [Fact]
    public void End_AfterATimeoutInTheLastEpoch_GivesANewId()
    {
        TransactionMetadata open = Known(TransactionStatus.Ongoing) with { ProducerEpoch = LastEpoch };
        TransactionMetadata aborted = TransactionRules.Complete(TransactionRules.Fence(open, V2, Now), Now);
        Assert.True(End(aborted, LastEpoch, isCommit: false, V2, newProducerId: null).NeedsProducerId);

        TransactionMetadata next = End(aborted, LastEpoch, isCommit: false, V2, newProducerId: 8).Next!;

        Assert.Equal((8L, (short)0, 7L), (next.ProducerId, next.ProducerEpoch, next.PreviousProducerId));
        Assert.Equal(default, End(next, LastEpoch, isCommit: false, V2));
        Assert.Equal(ErrorCode.ProducerFenced, End(aborted, LastEpoch, isCommit: true, V2).Error);
    }

    [Theory]
    [InlineData(V1)]
    [InlineData(V2)]
    public void End_CommitAfterATimeout_IsFenced(short version)
    {
        TransactionMetadata aborted =
            TransactionRules.Complete(TransactionRules.Fence(Known(TransactionStatus.Ongoing), V2, Now), Now);

        Assert.Equal(ErrorCode.ProducerFenced, End(aborted, 5, isCommit: true, version).Error);
    }

    [Theory]
    [InlineData(7, ErrorCode.None)]
    [InlineData(TransactionMetadata.NoProducerId, ErrorCode.ProducerFenced)]
    public void Initialize_AtTheNextCoordinator_FencesOnlyIfAnotherProducerTookTheEpoch(long taker, ErrorCode error)
    {
        TransactionMetadata bumped = TransactionRules.Initialize(
            Known(TransactionStatus.Empty), new("x", taker, 5), 1000, null, V2, Now).Next!;
        TransactionMetadata loaded = TransactionMetadata.Of("x", bumped.ToValue(1));

        Assert.Equal(error, TransactionRules.Initialize(loaded, new("x", 7, 5), 1000, null, V2, Now).Error);
    }

    [Fact]
    public void Timeout_CountsFromTheStart_AndFencesTheProducer()
    {
        TransactionMetadata open = Known(TransactionStatus.Ongoing) with { StartTimestampMs = Now };
        Assert.False(TransactionRules.IsTimedOut(open, Now + Timeout));
        Assert.True(TransactionRules.IsTimedOut(open, Now + Timeout + 1));
        Assert.False(TransactionRules.IsTimedOut(open, Now - Timeout));
        Assert.True(TransactionRules.IsTimedOut(open, Now - Timeout - 1)); // started while the clock was ahead
        Assert.False(TransactionRules.IsTimedOut(Known(TransactionStatus.PrepareCommit), long.MaxValue));

        TransactionMetadata fenced = TransactionRules.Fence(open, V2, Now);
        Assert.Equal((TransactionStatus.PrepareAbort, (short)6, true),
            (fenced.Status, fenced.ProducerEpoch, fenced.BumpsEpoch));
        TransactionMetadata aborted = TransactionRules.Complete(fenced, Now);
        Assert.Equal(ErrorCode.ProducerFenced, End(aborted, 5, isCommit: true, V1).Error);
        Assert.False(TransactionRules.Fence(open, 1, Now).BumpsEpoch);
    }

    [Theory]
    [InlineData(nameof(TransactionStatus.Empty), true)]
    [InlineData(nameof(TransactionStatus.CompleteCommit), true)]
    [InlineData(nameof(TransactionStatus.CompleteAbort), true)]
    [InlineData(nameof(TransactionStatus.Ongoing), false)]
    [InlineData(nameof(TransactionStatus.PrepareCommit), false)]
    public void Expiry_IsForIdsAtRest(string status, bool expires)
    {
        TransactionMetadata known = Known(Of(status)) with { LastUpdateTimestampMs = Now };
        Assert.False(TransactionRules.IsExpired(known, 100, Now + 99));
        Assert.Equal(expires, TransactionRules.IsExpired(known, 100, Now + 100));
    }

    [Theory]
    [InlineData(V1)]
    [InlineData(V2)]
    public void End_OfAnotherProducerIdOrAnUnknownId_IsInvalidProducerIdMapping(short version) => Assert.All(
        [Known(TransactionStatus.Ongoing), null],
        known => Assert.Equal(
            new TransactionTransition(ErrorCode.InvalidProducerIdMapping),
            TransactionRules.End(known, new TransactionalProducerId("x", 9, 5), isCommit: true, version, 8, Now)));

    private static TransactionStatus Of(string name) => Enum.Parse<TransactionStatus>(name);

    private static TransactionMetadata Known(TransactionStatus status) => new()
    {
        TransactionalId = "x",
        ProducerId = 7,
        ProducerEpoch = 5,
        TimeoutMs = Timeout,
        Status = status,
        Partitions = [Out],
        StartTimestampMs = 1,
        LastUpdateTimestampMs = 1,
        ClientVersion = V2,
    };

    private static TransactionTransition Initialize(
        TransactionMetadata? known, long id, short epoch, long? newProducerId = 7) => TransactionRules.Initialize(
            known, new TransactionalProducerId("x", id, epoch), Timeout, newProducerId, V2, Now);

    private static TransactionTransition End(
        TransactionMetadata known, short epoch, bool isCommit, short clientVersion, long? newProducerId = 8) =>
        TransactionRules.End(
            known, new TransactionalProducerId("x", 7, epoch), isCommit, clientVersion, newProducerId, Now);
}
