using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Fetching;

/// <summary>What a follower concludes from the sizes and the times of its leader's responses.</summary>
public sealed class FetchPaceTests
{
    private const int MaxBytes = 1_000_000;

    private readonly FetchPriority _priority = new();
    private readonly InSyncPace _pace;
    private long _nowMs;

    public FetchPaceTests()
    {
        _pace = new InSyncPace(_priority);
        _priority.AddBacklog(new BacklogPace(_priority));
    }

    [Fact]
    public void Response_IsFull_CountsOnlyIfAProbeThatDoesNotWaitIsFullToo()
    {
        Assert.Equal(1, Exchange(MaxBytes).MinBytes);
        Assert.False(_priority.IsIsrBehind);

        Assert.Equal(0, Exchange(MaxBytes).MinBytes);
        Assert.True(_priority.IsIsrBehind);

        Exchange(bytes: 100);
        Assert.False(_priority.IsIsrBehind);
    }

    [Fact]
    public void RoundTrip_BecomesLongerForGood_EndsThePauseOfTheBacklogAfterTenSeconds()
    {
        Exchange(bytes: 100, elapsedMs: 1);
        for (int i = 0; i < 50; i++)
        {
            Exchange(bytes: 100_000, elapsedMs: 200);
        }

        Assert.True(_priority.IsIsrBehind);
        for (int i = 0; i < 5; i++)
        {
            Exchange(bytes: 100_000, elapsedMs: 200);
        }

        Assert.False(_priority.IsIsrBehind);
    }

    [Fact]
    public void Leader_SendsMuch_IsBusyOnlyAtTheEndOfASecondAndQuietOnlyAfterHalfAMinute()
    {
        List<long> changesMs = [];
        LeaderLoad load = new(() => changesMs.Add(_nowMs));

        for (; _nowMs <= 40_000; _nowMs += 100)
        {
            int bytes = _nowMs is > 0 and <= 1000 ? MaxBytes : 0;
            load.Record(new ResponseSize(bytes > 0 ? 2 : 0, bytes, bytes, 100), isInSync: true, _nowMs);
        }

        Assert.Equal([1000, 31_000], changesMs);
    }

    [Theory]
    [InlineData(LeaderLoad.SlowFlushMs, 0, 8)]
    [InlineData(LeaderLoad.SlowFlushMs, 2 * LeaderLoad.SlowFlushMs, 1)]
    [InlineData(LeaderLoad.SlowFlushMs - 1, 0, 1)]
    public void Leader_WhoseRecordsWaitForFlushes_GetsMoreFetchersOnlyIfTheyAreSlowAndFrequent(
        int flushMs, int pauseMs, int expected)
    {
        FetcherCount count = new(1, 2, 8);
        int changes = 0;
        LeaderLoad load = new(() => changes++);

        for (; _nowMs <= 2000; _nowMs += flushMs + pauseMs)
        {
            load.Record(new ResponseSize(1, 100, 100, 100), isInSync: true, _nowMs);
            load.RecordFlush(flushMs, logs: 1);
        }

        Assert.Equal(expected, load.Choose(count));
        Assert.Equal(expected > 1 ? 1 : 0, changes);

        load.Record(default, isInSync: true, _nowMs + 30_000);
        Assert.Equal(1, load.Choose(count));
    }

    [Theory]
    [InlineData(LeaderLoad.ManyLogs - 1, 1000, 8)]
    [InlineData(LeaderLoad.ManyLogs, 1000, 1)]
    [InlineData(1, LeaderLoad.SlowInARow, 1)]
    public void Leader_WhoseSlowFlushesAreSharedOrSometimesFast_KeepsOneFetcher(int logs, int fastEvery, int expected)
    {
        const int SlowMs = 10;
        LeaderLoad load = new(() => { });

        for (int flush = 1; flush <= 300; flush++)
        {
            _nowMs += SlowMs;
            load.Record(new ResponseSize(logs, 100, 100, 100), isInSync: true, _nowMs);
            load.RecordFlush(flush % fastEvery == 0 ? 1 : SlowMs, logs);
        }

        Assert.Equal(expected, load.Choose(new(1, 1, 8)));
    }

    private FetchRequest Exchange(int bytes, int elapsedMs = 1)
    {
        FetchRequest request = new() { MinBytes = 1, MaxBytes = MaxBytes };
        _pace.OnSending(request, MaxBytes, _nowMs);
        _nowMs += elapsedMs;
        _pace.OnResponse(new ResponseSize(1, bytes, bytes, 100), _nowMs);
        return request;
    }
}
