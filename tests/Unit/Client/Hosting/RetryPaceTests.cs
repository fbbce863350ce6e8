using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>The copies of a retry topic with a delay of 100 s. They are due when a test begins.</summary>
public sealed class RetryPaceTests : IDisposable
{
    private const long DelayMs = 100_000;

    private readonly RetryStage _stage = new("t", TimeSpan.FromMilliseconds(DelayMs), "next", "dlq");
    private readonly ManualTime _time = new();
    private readonly RetryPace _pace;
    private long _offset;

    public RetryPaceTests() => _pace = new(_stage, _time, _time);

    public void Dispose() => _pace.Dispose();

    [Theory]
    [InlineData(1000, 0, 10)]
    [InlineData(1000, 4000, 50)]
    [InlineData(50, 0, 1)]
    public void Copies_AreDueTogether_LeaveEvenlyWithinOneMoreDelay(int taken, long unfetched, int perSecond)
    {
        Task[] copies = Add(taken);

        for (int second = 1; second <= 10; second++)
        {
            _pace.OnPolled(unfetched);
            _time.Advance(1000);
            Assert.InRange(Started(copies), perSecond * second, (perSecond * second) + 1);
        }

        _time.Advance(DelayMs - 10_000);
        Assert.Equal(taken, Started(copies));
    }

    [Fact]
    public void Copy_ArrivesInAQuietTopic_LeavesAtOnceAndSavesNoTimeForTheNext()
    {
        _time.Advance(60_000);

        Assert.Equal(1, Started(Add(10)));
    }

    [Fact]
    public void Copies_AreOverdueOrWereOnlyInterrupted_OvertakeTheOthersAtOnce()
    {
        Task[] waiting = Add(10);

        Task[] overdue = Add(10, ageMs: 2 * DelayMs);
        Task[] interrupted = Add(10, ageMs: 0, headers: [Header(DeadLetterHeaders.DeliveryCount, 0)]);

        Assert.Equal((1, 10, 10), (Started(waiting), Started(overdue), Started(interrupted)));
    }

    [Fact]
    public void Copies_BecameOverdueWhileNoInstanceRan_AreSpreadLikeOthers()
    {
        Task[] copies = Add(1000, ageMs: 9 * DelayMs, readableSinceMs: _time.NowMs);

        _time.Advance(DelayMs / 2);
        Assert.InRange(Started(copies), 500, 501);
        _time.Advance(DelayMs / 2);
        Assert.Equal(1000, Started(copies));
    }

    [Fact]
    public void Copies_AreTakenAwayByARebalance_NoLongerHurryTheOthers()
    {
        using CancellationTokenSource closed = new();
        Task[] staying = Add(50);
        _ = Add(5000, cancellation: closed.Token);

        closed.Cancel();
        _time.Advance(10_000);

        Assert.Equal(11, Started(staying));
    }

    [Fact]
    public void LastCalls_RetryForEndsBeforeTheDelay_AreDueThenAndSpreadOverATenthOfIt()
    {
        FailureNote note = new(new TimeoutException(), 3, _time.NowMs - 50_000) { LastCallMs = _time.NowMs };
        RecordHeader[] headers = [.. note.OptionalHeaders().Select(it => Header(it.Name, it.Value))];
        ConsumerRecord copy = new("t.g.retry-3", headers: headers, timestampMs: _time.NowMs - 20_000);
        Assert.Equal(TimeSpan.Zero, _stage.RemainingDelay(copy, _time));

        Task[] copies = Add(100, ageMs: 20_000, headers);

        _time.Advance(2500);
        Assert.InRange(Started(copies), 50, 51);
        _time.Advance(2500);
        Assert.Equal(100, Started(copies));
    }

    private static RecordHeader Header(string name, long value) => new(name, Encoding.UTF8.GetBytes($"{value}"));

    private static int Started(Task[] copies) => copies.Count(copy => copy.IsCompletedSuccessfully);

    private Task[] Add(
        int count, long ageMs = DelayMs, RecordHeader[]? headers = null, long readableSinceMs = 0,
        CancellationToken cancellation = default) =>
    [
        .. from _ in Enumerable.Range(0, count)
           let copy = new ConsumerRecord("retry", 0, _offset++, headers: headers, timestampMs: _time.NowMs - ageMs)
           select _pace.WaitAsync(copy, _stage.OverdueMs(copy, readableSinceMs), cancellation),
    ];
}
