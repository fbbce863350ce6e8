using System.Net;
using System.Net.Sockets;
using System.Text;
using KRaftSharp.Benchmarks.Greedy;

namespace KRaftSharp.Benchmarks.Http;

/// <summary>Repeats the requests of patterns, each as soon as the node has closed its connection.</summary>
/// <remarks>It has one thread, for the same reason as <see cref="GreedyClient"/>.</remarks>
internal sealed class HttpFlood(CappedNode node, HttpPattern[] patterns)
{
    private const int StatusAt = 9;
    private const int PieceBytes = 64 * 1024;
    private static readonly IPAddress SecondAddress = new([127, 0, 0, 2]);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly Dictionary<Socket, Exchange> _open = [];
    private readonly byte[] _received = new byte[PieceBytes];

    /// <summary>The number of responses by pattern and status. A connection without one counts as closed.</summary>
    public SortedDictionary<(string Pattern, string Status), int> Responses { get; } = [];

    public void Run(bool hoards, CancellationToken stop)
    {
        List<HttpPattern> missing =
            [.. patterns.SelectMany(one => Enumerable.Repeat(one, hoards || !one.Hoards ? one.Connections : 0))];
        (List<Socket> readable, List<Socket> writable) = ([], []);
        for (long connectAtMs = 0; !stop.IsCancellationRequested;)
        {
            if (missing.Count > 0 && Environment.TickCount64 >= connectAtMs)
            {
                Connect(missing[0]);
                missing.RemoveAt(0);
                connectAtMs = Environment.TickCount64 + (long)Tick.TotalMilliseconds;
            }

            readable.Clear();
            writable.Clear();
            readable.AddRange(_open.Where(one => one.Value.Pattern.ReadsResponse).Select(one => one.Key));
            writable.AddRange(_open.Where(one => one.Value.IsSending).Select(one => one.Key));
            if (readable.Count + writable.Count == 0)
            {
                stop.WaitHandle.WaitOne(Tick);
                continue;
            }

            Socket.Select(readable, writable, null, Tick);
            writable.ForEach(Send);
            missing.AddRange(readable.Where(socket => !Receive(socket)).Select(Close));
        }

        _open.Keys.ToList().ForEach(socket => Close(socket));
    }

    private void Connect(HttpPattern pattern)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(new IPEndPoint(pattern.UsesRegistryPort ? SecondAddress : IPAddress.Loopback, 0));
        socket.Connect(IPAddress.Loopback, pattern.UsesRegistryPort ? node.RegistryPort : node.AdminPort);
        socket.Blocking = false;
        _open.Add(socket, new Exchange(pattern));
    }

    private void Send(Socket socket)
    {
        Exchange exchange = _open[socket];
        ReadOnlySpan<byte> rest = exchange.Pattern.Bytes.AsSpan(exchange.Sent);
        int sent = socket.Send(rest[..Math.Min(rest.Length, PieceBytes)], SocketFlags.None, out SocketError error);
        exchange.Sent += error is SocketError.Success or SocketError.WouldBlock ? sent : rest.Length;
    }

    /// <returns>False at the end of the connection.</returns>
    private bool Receive(Socket socket)
    {
        Exchange exchange = _open[socket];
        int read = socket.Receive(_received, SocketFlags.None, out SocketError error);
        if (!exchange.HasStatus && error != SocketError.WouldBlock)
        {
            exchange.HasStatus = true;
            (string, string) key =
                (exchange.Pattern.Name, read > StatusAt ? Encoding.ASCII.GetString(_received, StatusAt, 3) : "closed");
            Responses[key] = Responses.GetValueOrDefault(key) + 1;
        }

        return read > 0 || error == SocketError.WouldBlock;
    }

    private HttpPattern Close(Socket socket)
    {
        _open.Remove(socket, out Exchange? exchange);
        socket.Dispose();
        return exchange!.Pattern;
    }

    private sealed class Exchange(HttpPattern pattern)
    {
        public HttpPattern Pattern => pattern;

        public int Sent { get; set; }

        public bool HasStatus { get; set; }

        public bool IsSending => Sent < pattern.Bytes.Length;
    }
}
