using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Reading;

namespace KRaftSharp.Tests.Unit.Broker.Tiering;

/// <summary>The memory of remote reads that wait for their fetches. It has room for two.</summary>
public sealed class PendingReadsTests
{
    private const int ReadBytes = 10_000;
    private const int ReadMs = 100;

    private readonly ManualTime _time = new();
    private readonly List<long> _started = [];
    private readonly List<long> _released = [];
    private readonly PendingReads _reads;

    public PendingReadsTests() => _reads = new(2 * ReadBytes, _time, async (key, _, bytes) =>
    {
        _started.Add(key.Offset);
        await _time.DelayAsync(ReadMs);
        return key.Offset < 0
            ? new RemoteFetch(null, ErrorCode.UnknownServerError)
            : new RemoteFetch(new RemoteRecords(new byte[bytes], 0, 1, () => _released.Add(key.Offset)));
    });

    [Fact]
    public void Reads_BeyondTheLimit_StartInOrderAsResultsAreTaken()
    {
        Assert.All((int[])[0, 1, 2, 3], offset => Assert.True(Fetch(offset).IsNew));
        Assert.False(Fetch(3).IsNew);
        _time.Advance(ReadMs);
        Assert.Equal((2, 2, 1.0), (_started.Count, _reads.QueuedCount, _reads.Load));

        Assert.NotNull(Fetch(1).Records);

        Assert.Equal([0, 1, 2], _started);
        Assert.Empty(_released);
    }

    [Fact]
    public void Results_ThatNoFetchTakes_GiveWaySoonAndEndLater()
    {
        Array.ForEach([0, 1, 2], offset => Fetch(offset));

        _time.Advance(2 * PendingReads.BriefUnclaimedMs);
        Assert.Equal([0, 1, 2], _started);
        Assert.Equal([0, 1], _released);
        _time.Advance(PendingReads.MaxUnclaimedMs);

        Assert.Equal([0, 1, 2], _released);
        Assert.Equal(0, _reads.Load);
    }

    [Fact]
    public void Error_ThatNoFetchTakes_IsSoonForgotten()
    {
        Fetch(-1);
        _time.Advance(2 * PendingReads.BriefUnclaimedMs);

        Assert.True(Fetch(-1).IsNew);
    }

    private RemoteFetch Fetch(long offset) => _reads.Fetch(new RemoteFetchKey(null!, 0, offset, false), 9, ReadBytes);
}
