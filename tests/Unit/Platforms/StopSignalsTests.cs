using System.Runtime.InteropServices;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Platforms;

public sealed class StopSignalsTests
{
    [Theory]
    [InlineData(PosixSignal.SIGHUP, true, true)]
    [InlineData(PosixSignal.SIGTERM, true, true)]
    [InlineData(PosixSignal.SIGINT, true, false)]
    [InlineData(PosixSignal.SIGTERM, false, false)]
    public async Task Handler_ItsReturnEndsTheProcess_WaitsForTheServer(PosixSignal signal, bool isWindows, bool waits)
    {
        Task handler;
        using (StopSignals signals = new())
        {
            handler = signals.Receive(signal, isWindows);

            Assert.Equal((signal.ToString(), waits), (await signals.Received, !handler.IsCompleted));
        }

        Assert.True(handler.IsCompleted);
    }

    [Fact]
    public void StopRequest_NoSuchProcess_IsNotSent() => Assert.False(StopRequest.TrySend(int.MaxValue));
}
