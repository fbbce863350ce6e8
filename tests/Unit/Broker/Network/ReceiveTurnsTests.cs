using System.Buffers.Binary;
using KRaftSharp.Broker.Network.Streams;

namespace KRaftSharp.Tests.Unit.Broker.Network;

/// <summary>The rules by which a socket thread handles a frame itself or leaves it to the pool.</summary>
public sealed class ReceiveTurnsTests
{
    private const int Small = 1000;
    private const int Bulk = 64 * 1024;

    private readonly ManualTime _time = new();

    [Theory]
    [InlineData(Small, false, true)]
    [InlineData(Bulk, false, false)]
    [InlineData(Bulk, true, true)]
    [InlineData(512 * 1024, true, false)]
    public Task Frame_BySizeAndKind_StaysOrLeaves(int bytes, bool hasRecords, bool stays) =>
        OnSocketThread(() => Assert.Equal(stays, Stays(bytes, hasRecords: hasRecords)));

    [Fact]
    public Task BulkFrames_AreQuickButForSinglePauses_Stay() => OnSocketThread(() =>
        Assert.All(Enumerable.Range(0, 200), turn => Assert.True(Stays(Bulk, turnMs: turn % 20 == 0 ? 15 : 0))));

    [Theory]
    [InlineData(201, 1, 10)] // a stalled disk
    [InlineData(11, 3, 2)] // recompression
    public Task BulkFrames_AreSlow_LeaveFiftyTimesAsLong(int turnMs, int turns, int seconds) => OnSocketThread(() =>
    {
        Assert.Equal(turns, Enumerable.Range(0, 100).Count(_ => Stays(Bulk, turnMs)));
        Assert.True(Stays(Small));
        Assert.Equal(seconds, RestSeconds());
    });

    [Fact]
    public Task BulkFrames_StaySlow_LeaveForLongerUntilThatEnds() => OnSocketThread(() =>
    {
        Assert.Equal([2, 4, 8, 16, 32, 64, 64], Enumerable.Range(0, 7).Select(_ => RestAfterAStall()).ToList());
        _time.Advance(64_000);
        Assert.Equal(2, RestAfterAStall());
    });

    private static Task OnSocketThread(Action test) =>
        Task.Factory.StartNew(test, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private int RestAfterAStall()
    {
        Assert.True(Stays(Bulk, turnMs: 41));
        return RestSeconds();
    }

    private int RestSeconds()
    {
        int seconds = 0;
        for (; seconds < 1000 && !Stays(Bulk); seconds++)
        {
            _time.Advance(1000);
        }

        return seconds;
    }

    /// <summary>Receives a frame on a new connection. If it stays, handling it takes this time.</summary>
    private bool Stays(int bytes, int turnMs = 0, bool hasRecords = true)
    {
        using FrameReader frames = new(int.MaxValue, budget: null);
        BinaryPrimitives.WriteInt32BigEndian(frames.GetReceiveBuffer().Span, bytes - sizeof(int));
        while (!frames.HasCompleteFrame())
        {
            frames.Advance(Math.Min(frames.GetReceiveBuffer().Length, bytes - frames.PendingBytes));
        }

        ReceiveTurns turns = new(_time);
        bool stays = !turns.ShouldYield(frames, wasImmediate: false, hasRecords);
        _time.Advance(stays ? turnMs : 0);
        turns.EndTurn();
        return stays;
    }
}
