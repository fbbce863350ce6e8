using System.Net.Sockets;

namespace KRaftSharp.Benchmarks.Greedy;

/// <summary>Sends a pattern on all its connections, as fast as the node takes it.</summary>
/// <remarks>It has one thread. With one for each connection, its own sends took all cores from the probe for up to
/// 250 ms, which a client on another machine cannot do.</remarks>
internal sealed class GreedyClient(CappedNode node, GreedyPattern pattern, byte[] bytes)
{
    private const int ReconnectMs = 10;

    private readonly Dictionary<Socket, int> _positions = [];
    private readonly byte[] _discarded = new byte[1 << 20];

    public void Run(CancellationToken stop)
    {
        for (long connectAtMs = 0; !stop.IsCancellationRequested;)
        {
            if (Environment.TickCount64 >= connectAtMs)
            {
                Connect();
                connectAtMs = Environment.TickCount64 + ReconnectMs;
            }

            List<Socket> readable = pattern.ReadsResponses ? [.. _positions.Keys] : [];
            List<Socket> writable = [.. _positions.Where(one => one.Value < bytes.Length).Select(one => one.Key)];
            if (readable.Count + writable.Count == 0)
            {
                stop.WaitHandle.WaitOne(ReconnectMs);
                continue;
            }

            Socket.Select(readable, writable, null, TimeSpan.FromMilliseconds(ReconnectMs));
            writable.ForEach(Send);
            readable.FindAll(_positions.ContainsKey).ForEach(Discard);
        }

        _positions.Keys.ToList().ForEach(Close);
    }

    private void Connect()
    {
        while (_positions.Count < pattern.Connections)
        {
            Socket socket = node.Connect(pattern.UsesControllerListener);
            socket.Blocking = false;
            _positions.Add(socket, 0);
        }
    }

    private void Send(Socket socket)
    {
        int position = _positions[socket];
        position += socket.Send(bytes.AsSpan(position), SocketFlags.None, out SocketError error);
        _positions[socket] = pattern.Stalls ? position : position % bytes.Length;
        if (error is not (SocketError.Success or SocketError.WouldBlock))
        {
            Close(socket);
        }
    }

    private void Discard(Socket socket)
    {
        if (socket.Receive(_discarded, SocketFlags.None, out SocketError error) == 0 && error != SocketError.WouldBlock)
        {
            Close(socket);
        }
    }

    private void Close(Socket socket)
    {
        _positions.Remove(socket);
        socket.Dispose();
    }
}
