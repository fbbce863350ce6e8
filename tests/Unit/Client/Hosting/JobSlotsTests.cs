using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

public sealed class JobSlotsTests
{
    private readonly Clock _clock = new();

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 4)]
    public void Retries_ManyAreDue_GetHalfOfTheSlotsWhileNewJobsWait(bool hasBacklog, int running)
    {
        JobSlots slots = new(8, _clock);
        slots.OnPolled(hasBacklog);

        Task[] retries = [.. Enumerable.Range(0, 20).Select(_ => slots.EnterAsync(NewRetry(), default))];

        Assert.Equal((running, 8 - running), (retries.Count(retry => retry.IsCompleted), slots.ForNewJobs));
    }

    [Fact]
    public async Task OnlySlot_IsTakenByARetry_NewJobIsAcquiredOnlyWhileRetriesKeepEnding()
    {
        JobSlots slots = new(1, _clock);
        await slots.EnterAsync(NewRetry(), default);
        Assert.Equal(0, slots.ForNewJobs);

        slots.Leave(NewJob(), wasNew: false);
        await slots.EnterAsync(NewRetry(), default);
        Assert.Equal(1, slots.ForNewJobs);

        _clock.Seconds++;
        Assert.Equal(0, slots.ForNewJobs);
    }

    [Fact]
    public async Task OnlySlot_AfterALongRetry_BelongsToNewJobsForAsLong()
    {
        JobSlots slots = new(1, _clock);
        await slots.EnterAsync(NewRetry(), default);
        Task retry = slots.EnterAsync(NewRetry(), default);
        slots.OnPolled(hasBacklog: true);
        _clock.Seconds = 30;
        slots.Leave(NewJob(), wasNew: false);

        for (; _clock.Seconds < 60; _clock.Seconds++)
        {
            slots.OnPolled(hasBacklog: true);
            Assert.True(slots.EnterAsync(NewJob(), default).IsCompleted);
            slots.Leave(NewJob(), wasNew: true);
        }

        slots.OnPolled(hasBacklog: true);
        await retry.WaitAsync(Wait.Timeout);
    }

    [Fact]
    public async Task Pause_UntilItsJobLeaves_StartsNoOtherJobAndLosesNoSlotToACancelledOne()
    {
        (JobSlots slots, Job job) = (new(2, _clock), NewJob());
        using CancellationTokenSource stop = new();
        await slots.EnterAsync(NewJob(), default);
        Assert.Equal((true, false, 0), (slots.TryPause(job), slots.TryPause(NewJob()), slots.ForNewJobs));
        Task cancelled = slots.EnterAsync(NewJob(), stop.Token);
        Task[] waiting = [slots.EnterAsync(NewJob(), default), slots.EnterAsync(NewRetry(), default)];
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);

        Assert.True(slots.Leave(job, wasNew: true));

        await Task.WhenAll(waiting).WaitAsync(Wait.Timeout);
    }

    private static Job NewJob() => new(new("t"), _ => { }) { Closed = default, Aborted = default, Expired = default };

    private static Job NewRetry() => new(new("t"), _ => { })
    {
        Retry = new([new("t.g.retry-1")], new(), new(TimeProvider.System)),
        Closed = default,
        Aborted = default,
        Expired = default,
    };

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
