using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Network;

namespace KRaftSharp.Tests.Integration.Network;

/// <summary>Receiving from a watched socket, with a socket thread that runs and with one that is blocked.</summary>
public sealed class SocketWatchTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Socket _peer = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _socket;
    private readonly byte[] _buffer = new byte[16];

    public SocketWatchTests()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        _peer.Connect(listener.LocalEndpoint);
        _socket = listener.AcceptSocket();
    }

    public void Dispose()
    {
        _peer.Dispose();
        _socket.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Receive_DataArrivesLater_GetsItAndTheEnd(bool isThreadBlocked)
    {
        SocketStream stream = Watched(isThreadBlocked);
        for (byte value = 1; value <= 3; value++)
        {
            Task<int> receive = stream.ReceiveAsync(_buffer).AsTask();
            Assert.False(receive.IsCompleted);
            await _peer.SendAsync(new[] { value });
            Assert.Equal((1, value), (await receive.WaitAsync(Patience), _buffer[0]));
        }

        Task<int> end = stream.ReceiveAsync(_buffer).AsTask();
        _peer.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, await end.WaitAsync(Patience));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Receive_SocketIsDisposed_Fails(bool isThreadBlocked)
    {
        Task<int> receive = Watched(isThreadBlocked).ReceiveAsync(_buffer).AsTask();
        _socket.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => receive.WaitAsync(Patience));
    }

    // Each case has only one of the two ways to learn of data.
    private SocketStream Watched(bool isThreadBlocked) => new(
        _socket,
        isThreadBlocked
            ? new SocketWatch(TimeProvider.System) { WaitForData = _ => new(new TaskCompletionSource<int>().Task) }
            : new SocketWatch(new NoTimers()));

    private sealed class NoTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
