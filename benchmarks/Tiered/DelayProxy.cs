using System.Net;
using System.Net.Sockets;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Passes HTTP on to a server on loopback, and delays each request as a distant store would.</summary>
internal sealed class DelayProxy : IDisposable
{
    private const int BufferBytes = 1024 * 1024;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _serverPort;
    private readonly int _delayMs;

    public DelayProxy(string serverUrl, int delayMs)
    {
        (_serverPort, _delayMs) = (new Uri(serverUrl).Port, delayMs);
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    private static async Task PumpAsync(Socket from, Socket to, Func<Task> beforeSend)
    {
        byte[] buffer = new byte[BufferBytes];
        while (await from.ReceiveAsync(buffer) is > 0 and int count)
        {
            await beforeSend();
            await to.SendAsync(buffer.AsMemory(0, count));
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = RelayAsync(await _listener.AcceptSocketAsync());
        }
    }

    private async Task RelayAsync(Socket accepted)
    {
        using Socket client = accepted;
        using Socket server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _serverPort);

        // The first bytes after a response start a request.
        int hasResponded = 1;
        await Task.WhenAny(
            PumpAsync(client, server, () => Task.Delay(Interlocked.Exchange(ref hasResponded, 0) * _delayMs)),
            PumpAsync(server, client, () => Task.FromResult(Interlocked.Exchange(ref hasResponded, 1))));
    }
}
