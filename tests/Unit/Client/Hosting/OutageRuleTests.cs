using System.ComponentModel;
using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using Microsoft.Extensions.Logging.Abstractions;
using TransientError = KRaftSharp.Tests.Unit.Client.Hosting.ModelWorker.TransientError;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>A worker tells an outage from a bad record.</summary>
public sealed class OutageRuleTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Worker_RandomOutageAndBadRecords_MovesOnlyTheBadAndKeepsTheOrder()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), 200))
        {
            Prng random = new((ulong)seed);
            int? size = ((int?[])[null, 1, 2, 5, 20, 60])[random.Below(6)];
            bool isTransient = random.Below(2) == 0;
            int seconds = random.Between(1, isTransient ? 150 : 25);
            int firstFailure = random.Between(1, 12);

            // The last records are good, so that there are witnesses.
            Dictionary<int, bool> bad = Enumerable.Range(0, 10).Where(_ => random.Below(5) == 0)
                .ToDictionary(i => (3 * i) + random.Below(2), _ => random.Below(4) == 0);
            ModelWorker worker = new(size);
            long? endMs = null;
            int callsInOutage = 0;
            worker.Fail = offsets =>
            {
                endMs ??= worker.Calls < firstFailure ? null : worker.GetTimestamp() + (seconds * 1000) + 500;
                if (worker.GetTimestamp() < endMs)
                {
                    callsInOutage++;
                    return new AggregateException(isTransient ? new TransientError() : new SocketException());
                }

                return offsets.Where(bad.ContainsKey)
                    .Select(Exception (offset) => bad[offset] ? new TransientError() : new FormatException())
                    .FirstOrDefault();
            };

            await worker.RunAsync(120);

            Assert.True(
                worker.Moved.SequenceEqual(bad.Keys.Order())
                    && worker.Stored.SequenceEqual(Enumerable.Range(0, 120).Except(bad.Keys))
                    && callsInOutage <= seconds + 25,
                $"seed {seed}: {callsInOutage} calls in {seconds} s; bad {string.Join(' ', bad.Keys)}; "
                + $"moved {string.Join(' ', worker.Moved)}; stored {string.Join(' ', worker.Stored)}");
        }
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 2)]
    public async Task Outage_EndsAfterAnyCall_MovesNothingAndOnlyAWitnessIsEarly(bool isTransient, int unordered)
    {
        int found = 0;
        for (int failures = 1; failures < 30; failures++)
        {
            ModelWorker worker = new(20);
            worker.Fail = _ => worker.Calls > failures ? null : isTransient ? new TransientError() : new IOException();

            await worker.RunAsync(40);

            Assert.Equal(Enumerable.Range(0, 40), worker.Stored.Order());
            Assert.Equal(worker.Stored.Skip(1).Order(), worker.Stored.Skip(1));
            found += worker.Stored[0] == 0 ? 0 : 1;
        }

        Assert.Equal(unordered, found);
    }

    [Fact]
    public async Task Batches_AllRecordsAreBad_AreMovedAfterOneGracePeriod()
    {
        ModelWorker worker = new(20) { Fail = _ => new FormatException() };

        await worker.RunAsync(100);

        Assert.Equal(Enumerable.Range(0, 100), worker.Moved);
        Assert.InRange(worker.GetTimestamp(), 30_000, 33_000);
    }

    [Fact]
    public async Task Batches_RowsOfAFamiliarError_CauseNoWait()
    {
        ModelWorker worker = new(20)
        {
            Fail = offsets => offsets.Any(offset => offset == 2 || offset % 20 is > 4 and < 15)
                ? new FormatException()
                : null,
        };

        await worker.RunAsync(100);

        Assert.Equal(51, worker.Moved.Count);
        Assert.Equal(worker.Stored.Order(), worker.Stored);
        Assert.InRange(worker.GetTimestamp(), 0, 999);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(10)]
    public async Task TransientError_OfSeveralRecordsInARow_IsPassed(int? size)
    {
        ModelWorker worker = new(size) { Fail = offsets => offsets[0] < 5 ? new TransientError() : null };

        await worker.RunAsync(10);

        Assert.Equal([0, 1, 2, 3, 4], worker.Moved);
        Assert.Equal([5, 6, 7, 8, 9], worker.Stored);
    }

    [Theory]
    [InlineData(RecordErrorAction.Retry)]
    [InlineData(RecordErrorAction.Pause)]
    public async Task Witness_HandlerKeepsItsPlace_IsNotOvertaken(RecordErrorAction action)
    {
        ModelWorker worker = new(4) { Choose = offset => offset == 1 ? action : null };
        worker.Fail = offsets =>
            offsets[0] == 0 || (offsets[0] == 1 && worker.Calls < 200) ? new TransientError() : null;

        await worker.RunAsync(4);

        Assert.Equal([1, 2, 3], worker.Stored);
    }

    [Fact]
    public async Task SingleRecords_PlainErrors_AreMovedAtTheFirstAttempt()
    {
        ModelWorker worker = new(null) { Fail = _ => new IOException() };

        await worker.RunAsync(10);

        Assert.Equal((10, 10), (worker.Calls, worker.Moved.Count));
    }

    [Fact]
    public async Task Gate_SeveralRecordsWait_AdmitsOneCallForEachPause()
    {
        ManualTime time = new();
        OutageJudge judge = new(Second, time);
        using CallGate gate = new(8, judge, Second, time, NullLogger.Instance);
        foreach (Suspect suspect in (Suspect[])[new(), new()])
        {
            Assert.False(judge.IsDown);
            judge.Fail(suspect, judge.Begin(), new TransientError());
            judge.BeginWait(suspect);
        }

        await EnterAsync();
        Task second = EnterAsync();
        Assert.False(second.IsCompleted);
        time.Advance(1000);
        await second;
        judge.Succeed(judge.Begin());

        Assert.True(EnterAsync().IsCompleted);

        Task EnterAsync() => gate.EnterAsync(ownPause: null, hasTurn: false, CancellationToken.None).AsTask();
    }

    [Fact]
    public void Judge_SuccessOfACallFromBeforeTheFailure_IsNoProof()
    {
        OutageJudge judge = new(Second, new ManualTime());
        Suspect suspect = new();
        OutageJudge.Call earlier = judge.Begin();
        judge.Fail(suspect, judge.Begin(), new IOException());
        judge.Fail(new(), judge.Begin(), new IOException());
        judge.Succeed(earlier);

        judge.Fail(suspect, judge.Begin(), new IOException());

        Assert.False(judge.Blames(suspect));
    }

    [Fact]
    public void DefaultAction_OfEachKindOfError_FollowsItsStrongestSign()
    {
        const RecordErrorAction Judged = RecordErrorAction.WaitOrRetryLater;
        KafkaException full = new(ErrorCode.KafkaStorageError, "no room");
        (Exception Error, RecordErrorAction Action)[] cases =
        [
            (new InvalidOperationException("", new IOException("", new TransientError())), Judged),
            (new AggregateException(new FormatException(), new TransientError()), Judged),
            (new AggregateException(new TransientError(), full), RecordErrorAction.Pause),
            (new TaskCanceledException("", new TimeoutException()), Judged),
            (new HttpRequestException("", null, HttpStatusCode.ServiceUnavailable), Judged),
            (new HttpRequestException("", null, HttpStatusCode.NotFound), RecordErrorAction.RetryInOrder),
            (new RetryAfterException(Second, new TimeoutException()), RecordErrorAction.RetryInOrder),
            (new RecordDeserializationException("", new TransientError()), Judged),
            (new RecordDeserializationException("", new TimeoutException()), RecordErrorAction.DeadLetter),
        ];

        Assert.All(cases, it => Assert.Equal(it.Action, Outages.ActionFor(it.Error, isOfBatch: false)));
    }

    [Fact]
    public void DatabaseError_WithoutTheFlag_IsTransientOnlyWithACauseInTheNetwork()
    {
        (Exception Error, OutageSign Sign)[] cases =
        [
            (new UnflaggedError(new SocketException()), OutageSign.Likely),
            (new UnflaggedError(new IOException("", new TimeoutException())), OutageSign.Likely),
            (new InvalidOperationException("", new UnflaggedError(new Win32Exception(258))), OutageSign.Likely),
            (new UnflaggedError(null, "23505"), OutageSign.None),
            (new UnflaggedError(new FormatException()), OutageSign.OfDatabase),
            (new AggregateException(new UnflaggedError(null), new Win32Exception(2)), OutageSign.OfDatabase),
        ];

        Assert.All(cases, it => Assert.Equal(it.Sign, Outages.SignOf(it.Error)));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(null, 40)]
    [InlineData(20, 40)]
    public async Task UnflaggedDatabaseError_OfEveryCall_WaitsBeyondTheGracePeriod(int? size, int count)
    {
        ModelWorker worker = new(size);
        worker.Fail = _ => worker.GetTimestamp() < 200_000 ? new UnflaggedError(null) : null;

        await worker.RunAsync(count);

        Assert.Equal(Enumerable.Range(0, count), worker.Stored);
    }

    [Theory]
    [InlineData(1, 999)]
    [InlineData(2, 999)]
    [InlineData(6, 35_000)]
    public async Task UnflaggedDatabaseError_OfSomeRecords_MovesThemOnceAnotherSucceeds(int bad, int maxMs)
    {
        ModelWorker worker = new(null) { Fail = offsets => offsets[0] < bad ? new UnflaggedError(null) : null };

        await worker.RunAsync(10);

        Assert.Equal(Enumerable.Range(0, bad), worker.Moved);
        Assert.Equal(Enumerable.Range(bad, 10 - bad), worker.Stored);
        Assert.InRange(worker.GetTimestamp(), 0, maxMs);
    }

    private sealed class UnflaggedError(Exception? cause, string? state = null) : DbException("", cause)
    {
        public override string? SqlState => state;
    }
}
