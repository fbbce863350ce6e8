using KRaftSharp.Client.Hosting;
using static KRaftSharp.Tests.Unit.Client.Hosting.ModelQueue;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>The rules of a queue worker with its default options, in simulated time.</summary>
public sealed class JobSchedulerTests
{
    private const int Minute = 60;
    private const int Hour = 3600;

    public static TheoryData<int, bool> Workers => new() { { 1, false }, { 1, true }, { 8, false }, { 8, true } };

    /// <summary>Only a later success shows that a job is bad, so the queue gets a good job every ten seconds.
    /// All jobs must be finished within 20 minutes more than the outage lasts, or within 45 if more than a quarter
    /// of them are bad.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Queue_AnyMixOfBadJobsSlowJobsAndOutages_HandlesTheGoodAndGivesUpTheBad()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), 40))
        {
            Random random = new(seed);
            ModelQueue queue = new(concurrency: 1 << random.Next(6), instances: random.Next(1, 4)) { End = 6500 };
            (int runFrom, int runLength) = (random.Next(4000), ((int[])[0, 30, 400, 2400])[random.Next(4)]);
            int perThousand = ((int[])[0, 1, 20, 300])[random.Next(4)];
            Outcome failure = random.Next(2) == 0 ? Outcome.Timeout : Outcome.Exception;
            HashSet<int> bad =
            [
                .. Enumerable.Range(0, queue.End).Where(_ => random.Next(1000) < perThousand),
                .. Enumerable.Range(runFrom, runLength),
            ];
            HashSet<int> slow = [.. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(queue.End))];
            (int outageAt, long outageMs) = (random.Next(4000), random.Next(2) * random.Next(15 * Minute * 1000));
            long? endMs = null;
            queue.DurationMs = (job, _) => slow.Contains(job) && !bad.Contains(job) ? 40_000 : 1 + (job % 7);
            queue.Call = (job, _) =>
            {
                endMs ??= job >= outageAt ? queue.NowMs + outageMs : null;
                return queue.NowMs < endMs || bad.Contains(job) ? failure : Outcome.Success;
            };

            long limitMs = outageMs + ((bad.Count > queue.End / 4 ? 45 : 20) * Minute * 1000);
            while (!queue.Run(10, () => queue.IsEmpty) && queue.NowMs < limitMs)
            {
                queue.End++;
            }

            // A slow job that fills the window and then meets the outage looks like one whose query times out.
            int lost = queue.GivenUp.Except(bad).Except(outageMs > 0 ? slow : []).Count();
            Assert.True(
                queue.IsEmpty && lost == 0,
                $"seed {seed}, {queue}: after {queue.NowMs / 1000} s, with {outageMs / 1000} s of outage, {lost} good "
                + $"jobs are given up, and {queue.End - queue.Handled.Count - queue.GivenUp.Count} jobs are left");
        }
    }

    [Theory]
    [MemberData(nameof(Workers))]
    public void BadJob_InABacklog_IsGivenUpAfterAMinute(int concurrency, bool isTimeout)
    {
        ModelQueue queue = new(concurrency) { End = 5000, Call = (job, _) => Fails(job == 30, isTimeout) };

        Assert.False(queue.Run(Minute, () => queue.GivenUp.Count > 0));
        Assert.True(queue.Run(30, () => queue.IsEmpty));
        Assert.Equal([30], queue.GivenUp);
        Assert.Equal(0, queue.SuccessesAhead);
    }

    [Fact]
    public void BadJob_TimesOutAfterAllOthersHaveSucceeded_IsGivenUp()
    {
        ModelQueue queue = new(8) { End = 100, Call = (job, _) => Fails(job == 3, isTimeout: true) };
        queue.DurationMs = (job, _) => job == 3 ? 30_000 : 5;

        Assert.True(queue.Run(4 * Minute, () => queue.IsEmpty));
    }

    [Theory]
    [MemberData(nameof(Workers))]
    public void BadJobs_AtBothEndsOfTheWindow_DoNotStopTheQueue(int concurrency, bool isTimeout)
    {
        ModelQueue queue = new(concurrency) { End = 3000 };
        queue.Call = (job, _) => Fails(job is < 20 or (>= 1950 and < 2050), isTimeout);

        Assert.True(queue.Run(8 * Minute, () => queue.IsEmpty));
        Assert.Equal(120, queue.GivenUp.Count);
    }

    [Fact]
    public void BadJobs_AtTheStartAndInMostOfTheWindow_DoNotStopTheQueue()
    {
        ModelQueue queue = new(8) { End = 3000, Call = (job, _) => Fails(job is < 20 or (>= 900 and < 2050), true) };

        Assert.True(queue.Run(20 * Minute, () => queue.IsEmpty));
    }

    [Theory]
    [InlineData(20, 35)]
    [InlineData(300, 200)]
    [InlineData(1900, 270)]
    public void BadJobs_InARow_HoldBackTheGoodOnesForMinutesAtMost(int count, int seconds)
    {
        ModelQueue queue = new(1) { End = count + 100, Call = (job, _) => Fails(job < count, isTimeout: true) };
        queue.DurationMs = (_, _) => 1;

        Assert.True(queue.Run(seconds, () => queue.Handled.Count == 100));
        Assert.True(queue.Run(2 * Minute, () => queue.IsEmpty));
    }

    [Theory]
    [InlineData(2100, 1, 7)]
    [InlineData(2100, 3, 9)]
    [InlineData(10_000, 1, 16)]
    [Trait("Category", "Slow")]
    public void BadJobs_FillTheWindow_AreGivenUpAfterAJobFromBeyondItHasSucceeded(int count, int instances, int minutes)
    {
        ModelQueue queue = new(8, instances) { End = count + 1000, Call = (job, _) => Fails(job < count, false) };

        Assert.True(queue.Run(minutes * Minute, () => queue.Handled.Count == 1000), $"{queue.Handled.Count}");
        Assert.InRange(queue.SuccessesAhead, 1, count / 200);
    }

    [Theory]
    [InlineData(1, 1000, 5)]
    [InlineData(3, 1000, 5)]
    [InlineData(3, 20_000, 50)]
    public void BadJobs_AmongGoodOnes_AreGivenUpWithoutFurtherJobsOrSecondCalls(int instances, int jobs, int every)
    {
        ModelQueue queue = new(8, instances) { End = jobs };
        queue.Call = (job, _) => Fails(job % every == 2 && job < jobs - 50, isTimeout: true);

        Assert.True(queue.Run(5 * Minute, () => queue.IsEmpty));
        Assert.Equal(0, queue.SuccessesAhead);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 5)]
    [InlineData(4, 12)]
    public void BadJobs_TimeOutLaterThanThePauseEnds_DoNotTakeEachSlot(int concurrency, int count)
    {
        ModelQueue queue = new(concurrency) { End = 100, Call = (job, _) => Fails(job < count, isTimeout: true) };
        queue.DurationMs = (job, _) => job < count ? 100_000 : 5;

        Assert.True(queue.Run(45 * Minute, () => queue.Handled.Count == 100 - count));
    }

    [Fact]
    public void BadJobs_AtTheEndOfAnIdleQueue_DoNotHoldBackEarlierOnes()
    {
        ModelQueue queue = new(1) { End = 100, Call = (job, _) => Fails(job % 5 == 2 || job >= 98, false) };

        queue.Run(2 * Minute);

        Assert.Equal((19, true), (queue.GivenUp.Count, queue.IsDegraded));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(300, false)]
    [InlineData(5000, false)]
    [Trait("Category", "Slow")]
    public void Outage_LongAndWithARestart_CostsNoJobAndFewCalls(int jobs, bool isTimeout)
    {
        ModelQueue queue = new(8) { End = jobs, Call = (_, _) => Fails(true, isTimeout) };

        queue.Run(Minute);
        Assert.InRange(queue.Calls, 1, 60);
        queue.Restart(0);
        queue.Run(jobs > 100 ? 10 * Minute : 24 * Hour);
        Assert.True(queue.IsDegraded);
        queue.Call = (_, _) => Outcome.Success;

        Assert.True(queue.Run(Minute, () => queue.IsEmpty));
        Assert.Equal((0, 0, false), (queue.GivenUp.Count, queue.SuccessesAhead, queue.IsDegraded));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    [Trait("Category", "Slow")]
    public void Server_TakesOnlyAFewJobsEveryFiveMinutes_NoJobIsLost(int quota)
    {
        (long period, int used) = (0, 0);
        ModelQueue queue = new(8) { End = 30 * quota };
        queue.Call = (_, _) =>
        {
            (period, used) = (queue.NowMs / 300_000, queue.NowMs / 300_000 == period ? used + 1 : 1);
            return Fails(used > quota, isTimeout: true);
        };

        Assert.True(queue.Run(4 * Hour, () => queue.IsEmpty));
        Assert.Empty(queue.GivenUp);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    [Trait("Category", "Slow")]
    public void Instance_AloneKeepsFailing_IsDegradedAndTheOtherGetsItsJobsAfterItsStop(int outageSeconds)
    {
        bool isBroken = true;
        ModelQueue queue = new(8, instances: 2) { End = 5000 };
        queue.Call = (_, by) => Fails((by == 0 && isBroken) || queue.NowMs < outageSeconds * 1000, isTimeout: true);
        queue.Run(15 * Minute);
        Assert.True(queue.IsDegraded);

        isBroken = false;
        queue.Restart(0);

        Assert.True(queue.Run(Minute, () => queue.IsEmpty));
        Assert.Empty(queue.GivenUp);
    }

    /// <summary>With two offsets a second, each job has its own committed transaction. With 25, aborted transactions
    /// fill the window.</summary>
    [Theory]
    [InlineData(2, 2)]
    [InlineData(1, 25)]
    [Trait("Category", "Slow")]
    public void Outage_MarkersOfTransactionsAdvanceTheGroup_UsesNoAttempt(int instances, int offsetsPerSecond)
    {
        ModelQueue queue = new(1, instances) { IsMarker = offset => offset % offsetsPerSecond > 0 };
        queue.Call = (_, _) => Outcome.Timeout;

        for (int second = 0; second < 10 * Minute; second++)
        {
            queue.End += offsetsPerSecond;
            queue.Run(1);
        }

        Assert.Equal(0, queue.Releases);
        queue.Call = (_, _) => Outcome.Success;
        Assert.True(queue.Run(Minute, () => queue.Handled.Count == 10 * Minute));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(55)]
    public void Outage_SecondJobFailsWhileTheFirstHasAttemptsLeft_CostsNoJob(int seconds)
    {
        ModelQueue queue = new(1) { End = 1, Call = (_, _) => Outcome.Exception };
        queue.Run(seconds);

        queue.End++;
        queue.Run(10 * Minute);
        queue.Call = (_, _) => Outcome.Success;

        Assert.True(queue.Run(Minute, () => queue.Handled.Count == 2));
    }

    [Theory]
    [InlineData(1500, false)]
    [InlineData(5000, true)]
    [Trait("Category", "Slow")]
    public void Outage_WithARestartAndOneSuccess_CostsNoJob(int jobs, bool isTimeout)
    {
        int successes = 0;
        ModelQueue queue = new(8) { End = jobs, Call = (_, _) => Fails(successes-- <= 0, isTimeout) };
        queue.Run(7 * Minute);
        queue.Restart(0);
        queue.Run(7 * Minute);

        successes = 1;
        queue.Run(10 * Minute);

        Assert.Equal((1, 0), (queue.Handled.Count, queue.GivenUp.Count));
    }

    [Fact]
    public void Outage_BeginsWhileSlowerCallsStillSucceed_CostsNoJob()
    {
        for (int fromMs = 100; fromMs < 2500; fromMs += 100)
        {
            HashSet<int> refused = [];
            ModelQueue queue = new(8) { End = 40, Call = (job, _) => Fails(refused.Contains(job), isTimeout: false) };
            queue.DurationMs = (job, _) =>
            {
                refused.UnionWith(queue.NowMs >= fromMs ? [job] : []);
                return refused.Contains(job) ? 1 : 300 + (job * 271 % 600);
            };

            queue.Run(5 * Minute);

            Assert.Empty(queue.GivenUp);
        }
    }

    [Fact]
    public void Outage_WithTwoRestarts_IsFollowedByFullSpeed()
    {
        ModelQueue queue = new(32) { End = 2000, Call = (_, _) => Outcome.Timeout };
        for (int restarts = 0; restarts < 2; restarts++)
        {
            queue.Run(6 * Minute);
            queue.Restart(0);
        }

        (queue.Call, queue.DurationMs) = ((_, _) => Outcome.Success, (_, _) => 2000);

        Assert.True(queue.Run(5 * Minute, () => queue.Handled.Count == 2000));
    }

    [Fact]
    public void BadJobs_InEveryWindow_StopThePartitionOnlyOnce()
    {
        ModelQueue queue = new(8) { End = 50_000, Call = (job, _) => Fails(job % 1000 == 7 && job < 48_000, false) };

        Assert.True(queue.Run(2 * Minute, () => queue.IsEmpty));
        Assert.Equal(48, queue.GivenUp.Count);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 3)]
    [InlineData(3, 3)]
    [InlineData(3, 40)]
    public void Job_EndsItsProcess_OnlyItIsGivenUp(int instances, int fatal)
    {
        ModelQueue queue = new(8, instances) { End = 100, DurationMs = (job, _) => job == fatal ? 500 : 1500 };
        queue.Call = (job, _) => job == fatal ? Outcome.Crash : Outcome.Success;

        Assert.True(queue.Run(2 * Minute, () => queue.IsEmpty));
        Assert.Equal([fatal], queue.GivenUp);
    }

    [Fact]
    public void Job_FailsBrieflyAfterABadOneWithAnotherException_KeepsItsDelays()
    {
        long? endMs = null;
        ModelQueue queue = new(8) { End = 9000 };
        queue.Call = (job, _) => job == 5000
            ? Fails(queue.NowMs < (endMs ??= queue.NowMs + 5000), isTimeout: true)
            : Fails(job == 7, isTimeout: false);

        Assert.True(queue.Run(2 * Minute, () => queue.IsEmpty));
        Assert.Equal([7], queue.GivenUp);
    }

    [Theory]
    [InlineData(1000, 4)]
    [InlineData(1000, 7)]
    [InlineData(3000, 4)]
    [InlineData(3000, 12)]
    [Trait("Category", "Slow")]
    public void Instances_ShareAQuotaAndAreRestarted_NoJobIsLost(int jobs, int minutes)
    {
        (long period, int used) = (0, 0);
        ModelQueue queue = new(8, instances: 3) { End = jobs };
        queue.Call = (_, _) =>
        {
            (period, used) = (queue.NowMs / 300_000, queue.NowMs / 300_000 == period ? used + 1 : 1);
            return Fails(used > 300, isTimeout: true);
        };
        queue.Run(minutes * Minute);
        for (int instance = 0; instance < 3; instance++)
        {
            queue.Restart(instance);
            queue.Run(10);
        }

        Assert.True(queue.Run(2 * Hour, () => queue.IsEmpty));
        Assert.Empty(queue.GivenUp);
    }

    [Fact]
    public void Partition_WaitsWhileTheWorkerIsFedByAnother_IsNotBlocked()
    {
        ProgressHistory history = new();
        ShareProgress[] backlog = [new(new("t", 0), Start: 17, End: 9000, Finished: 0)];
        history.Update(backlog, window: 2000, hasRoom: true);

        history.OnNewJob(new("t", 1));
        history.Update(backlog, window: 2000, hasRoom: true);
        Assert.Empty(history.Blocked);

        history.Update(backlog, window: 2000, hasRoom: true);
        Assert.Equal(backlog, history.Blocked);
    }

    [Fact]
    public void Partition_IsFinishedButItsStoredStartIsOld_IsNotBlocked()
    {
        ProgressHistory history = new();
        ShareProgress[] finished = [new(new("t", 0), Start: 17, End: 2500, Finished: 2483)];

        history.Update(finished, window: 2000, hasRoom: true);
        history.Update(finished, window: 2000, hasRoom: true);

        Assert.Empty(history.Blocked);
    }

    [Fact]
    public void Outage_AnInboxSkipsADuplicate_DoesNotEnd()
    {
        ModelQueue queue = new(8) { End = 60, Call = (job, _) => job == 60 ? Outcome.Duplicate : Outcome.Timeout };
        queue.Run(5 * Minute);

        queue.End++;
        queue.Run(5 * Minute);

        Assert.Equal((1, 0), (queue.Handled.Count, queue.GivenUp.Count));
    }

    [Theory]
    [InlineData(61)]
    [InlineData(5000)]
    [Trait("Category", "Slow")]
    public void Outage_OneNewJobSucceedsWithoutTheServer_CostsNoJob(int jobs)
    {
        int successes = 0;
        ModelQueue queue = new(8) { End = Math.Max(60, jobs - 1) };
        queue.Call = (job, _) => Fails(job < Math.Min(jobs - 1, 2000) || successes-- <= 0, isTimeout: true);
        queue.Run(6 * Minute);

        (queue.End, successes) = (jobs, 1);
        queue.Run(10 * Minute);

        Assert.Equal((1, 0), (queue.Handled.Count + queue.SuccessesAhead, queue.GivenUp.Count));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void BadJobs_TimeOutInTheWindowAndAtTheEnd_DoNotStopTheQueue()
    {
        ModelQueue queue = new(8) { End = 3000, Call = (job, _) => Fails(job is < 2100 or >= 2980, isTimeout: true) };

        Assert.True(queue.Run(15 * Minute, () => queue.Handled.Count == 880));
    }

    [Fact]
    public void BadJobs_HaveADelayAboveTheLongestPause_AreGivenUp()
    {
        ModelQueue queue = new(8, delays: [TimeSpan.FromMinutes(1)]) { End = 5000 };
        queue.Call = (job, _) => Fails(job is 7 or 1999, isTimeout: true);

        Assert.True(queue.Run(15 * Minute, () => queue.IsEmpty));
    }

    [Fact]
    public void Handler_BlamesEachJob_NoOutageIsAssumed()
    {
        ModelQueue queue = new(8) { End = 50, Call = (_, _) => Outcome.Exception };
        queue.Action = RecordErrorAction.RetryLater;

        Assert.True(queue.Run(5, () => queue.IsDegraded));
        Assert.True(queue.Run(65, () => queue.GivenUp.Count == 50));
    }

    [Theory]
    [InlineData(RecordErrorAction.Retry, 49)]
    [InlineData(RecordErrorAction.Pause, 0)]
    public void Handler_RetriesInPlace_UsesNoAttempt(RecordErrorAction action, int handledMeanwhile)
    {
        ModelQueue queue = new(1) { End = 50, Action = action, Call = (job, _) => Fails(job == 0, isTimeout: false) };

        queue.Run(10 * Minute);
        Assert.Equal((handledMeanwhile, true), (queue.Handled.Count, queue.IsDegraded));
        queue.Call = (_, _) => Outcome.Success;

        Assert.True(queue.Run(2, () => queue.Handled.Count == 50));
    }

    private static Outcome Fails(bool fails, bool isTimeout) =>
        !fails ? Outcome.Success : isTimeout ? Outcome.Timeout : Outcome.Exception;
}
