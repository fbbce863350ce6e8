using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

public sealed class SoloGateTests
{
    private static readonly TimeSpan HangTime = TimeSpan.FromMinutes(5);

    private readonly SteppedTime _time = new();
    private readonly SoloGate _gate;

    public SoloGateTests() => _gate = new(_time);

    [Fact]
    public async Task Suspect_OtherCallsRunOrArrive_RunsBetweenThem()
    {
        await _gate.EnterAsync(default);
        Task<IDisposable> alone = _gate.EnterAloneAsync(HangTime, default);
        Task later = _gate.EnterAsync(default);
        Assert.Equal((false, false, true), (alone.IsCompleted, later.IsCompleted, _gate.IsClosed));

        _gate.Leave();
        IDisposable call = await alone.WaitAsync(Wait.Timeout);
        Assert.False(later.IsCompleted);
        call.Dispose();

        await later.WaitAsync(Wait.Timeout);
    }

    [Fact]
    public async Task Suspect_WaitsForAHangingCallAndHangsItself_EachWaitEnds()
    {
        await _gate.EnterAsync(default);
        Task<IDisposable> alone = _gate.EnterAloneAsync(HangTime, default);

        Assert.Equal(HangTime, await _time.FireNextAsync());
        using IDisposable call = await alone.WaitAsync(Wait.Timeout);
        Assert.True(_gate.IsClosed);

        Assert.Equal(HangTime, await _time.FireNextAsync());
        Assert.False(_gate.IsClosed);
    }

    [Fact]
    public async Task Suspect_IsTakenAwayWhileItWaits_BlocksNothing()
    {
        using CancellationTokenSource closed = new();
        await _gate.EnterAsync(default);
        Task alone = _gate.EnterAloneAsync(HangTime, closed.Token);

        await closed.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => alone);
        Assert.False(_gate.IsClosed);
    }

    [Fact]
    public async Task Suspect_HasEnded_NextOneLeavesAsMuchTimeToTheOthers()
    {
        IDisposable first = await _gate.EnterAloneAsync(HangTime, default);
        Task<IDisposable> second = _gate.EnterAloneAsync(HangTime, default);
        _time.Pass(TimeSpan.FromSeconds(10));

        first.Dispose();

        Assert.Equal(TimeSpan.FromSeconds(10), await _time.FireNextAsync());
        (await second.WaitAsync(Wait.Timeout)).Dispose();
    }
}
