using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Protocol.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>The order in which a partition starts its records, and its drain. The dispatcher has no loops here: the
/// test takes the lanes, and ends their calls on a manual clock. Key 0 is the busy one.</summary>
public sealed class OvertakingTests : IDisposable
{
    private const int Slots = 8;

    private readonly ManualTime _time = new(0);
    private readonly PriorityQueue<KeyLane, long> _calls = new();
    private readonly List<long> _handled = [];
    private readonly RecordRunner _runner;
    private readonly PendingRecords _pending;

    public OvertakingTests()
    {
        ResilientConsumerOptions options =
            new() { Consumer = new() { GroupId = "g" }, Topics = ["t"], MaxConcurrency = Slots };
        _runner = new(options, new(null!, null!, null!, _time, new(null!, NullLogger.Instance)), default, default);
        _pending = new(new(_runner, concurrency: 0, _time), new("t", null, "retry", "dlq"), options);
    }

    public void Dispose()
    {
        _pending.Dispose();
        _runner.Dispose();
    }

    [Theory]
    [InlineData(2, 40, 40)]
    [InlineData(2, 1000, 1000)]
    [InlineData(2, 9000, 9000)]
    [InlineData(10, 1000, 1)]
    [InlineData(3, 4000, 10)]
    public async Task Drain_OneKeyIsBusy_StartsNoCallAndListsAllFinishedRecords(int every, int busyMs, int otherMs)
    {
        Fill(every);
        Run(busyMs, otherMs, untilMs: (200 * busyMs) + 1);

        int started = _handled.Count + _calls.Count;
        Task drain = _pending.DrainAsync(isLost: false);
        Run(busyMs, otherMs, untilMs: long.MaxValue);
        await drain.WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(started, _handled.Count);
        long commit = _pending.FirstUnfinished!.Value.Offset;
        string metadata = _pending.FinishedAbove(commit)?.Format(commit, maxLength: 4096) ?? "";
        IEnumerable<int> listed = (FinishedOffsets.Parse(new(commit, metadata))?.Runs ?? [])
            .SelectMany(run => Enumerable.Range((int)run.Start, (int)(run.End - run.Start)));
        Assert.Equal(_handled.Order(), Enumerable.Range(0, (int)commit).Concat(listed).Select(it => (long)it));
    }

    [Fact]
    public void Witness_HasSucceededBeforeItsTurn_IsListedAsFinished()
    {
        ConsumerRecord[] records = [new("t", 0, 0), new("t", 0, 1), new("t", 0, 2)];
        Array.ForEach(records, record => _pending.Add(record));

        _pending.MarkHandled(records[2]);

        Assert.Equal([(2, 3)], _pending.FinishedAbove(0)!.Runs);
    }

    [Fact]
    public void Log_IsTruncatedUnderPendingRecords_CommitHasTheOldEpoch()
    {
        _pending.Add(new(new("t", 0), new RecordView { Offset = 600 }, leaderEpoch: 0));
        _pending.Add(new(new("t", 0), new RecordView { Offset = 400 }, leaderEpoch: 2));
        _pending.TakeNext();

        Assert.Equal(new OffsetAndMetadata(400, LeaderEpoch: 0), _pending.FirstUnfinished);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void BusyKey_FailsOrHangs_DoesNotStopTheOthers(bool fails)
    {
        Fill(every: 2);
        Run(busyMs: int.MaxValue, otherMs: 1, untilMs: 1000);
        Assert.Equal(PendingRecords.MaxGaps + 1, _handled.Count);

        _calls.Peek().IsStuck = fails;
        _time.Advance(fails ? 0 : 10_000);
        Run(busyMs: int.MaxValue, otherMs: 1, untilMs: _time.NowMs + 1000);

        Assert.Equal(4000, _handled.Count);
    }

    private void Fill(int every)
    {
        for (int offset = 0; offset < 8000; offset++)
        {
            _pending.Add(new("t", 0, offset, BitConverter.GetBytes(offset % every == 0 ? 0 : offset)));
        }
    }

    private void Run(int busyMs, int otherMs, long untilMs)
    {
        while (true)
        {
            while (_calls.Count < Slots && _pending.TakeNext() is { } next)
            {
                next.Running = next.Records;
                bool isBusy = BitConverter.ToInt32(next.Records[0].Key!.Value.Span) == 0;
                _calls.Enqueue(next, _time.NowMs + (isBusy ? busyMs : otherMs));
            }

            if (!_calls.TryPeek(out KeyLane? lane, out long endMs) || endMs > untilMs)
            {
                return;
            }

            _time.Advance(endMs - _time.NowMs);
            _handled.Add(lane.Records[0].Offset);
            _pending.Release(lane, lane.Records);
            lane.Running = null;
            _pending.End(_calls.Dequeue(), isFinished: true);
        }
    }
}
