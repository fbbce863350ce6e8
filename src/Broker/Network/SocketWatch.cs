using System.Net.Sockets;

namespace KRaftSharp.Broker.Network;

/// <summary>Keeps the connections to and from controllers receiving while socket threads are blocked. Thread-safe.
/// </summary>
/// <remarks>Socket threads write to logs, so a stalled disk blocks them. The runtime gives each socket to one of them
/// for good. Without this watch, the node would miss its heartbeats and the quorum's fetches.</remarks>
internal sealed class SocketWatch(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly List<WatchedSocket> _sockets = [];
    private ITimer? _timer;

    /// <summary>Waits on a socket thread until a socket has data or has ended.</summary>
    internal Func<Socket, ValueTask<int>> WaitForData { get; init; } =
        static socket => socket.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None);

    /// <summary>Watches a socket until it is disposed.</summary>
    public WatchedSocket Add(Socket socket)
    {
        socket.Blocking = false;
        WatchedSocket watched = new(socket, WaitForData);
        lock (_sockets)
        {
            _sockets.Add(watched);
            _timer ??= time.CreateTimer(_ => Check(), null, Interval, Interval);
        }

        return watched;
    }

    private void Check()
    {
        lock (_sockets)
        {
            _sockets.RemoveAll(static socket => !socket.Check());
            if (_sockets.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }
    }
}
