using System.Net;
using System.Net.Sockets;
using System.Text;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>A TCP proxy on loopback that loses the response to the first POST that is no dry run. It resets the
/// browser's connection when that response arrives.</summary>
internal sealed class ResettingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private int _posts;

    public ResettingProxy(IPEndPoint node)
    {
        _listener.Start();
        _ = AcceptAsync(node, _stop.Token);
    }

    public string Host => $"{_listener.LocalEndpoint}";

    public int Posts => Volatile.Read(ref _posts);

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _listener.Dispose();
    }

    private async Task AcceptAsync(IPEndPoint node, CancellationToken stop)
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptSocketAsync(stop), node, stop);
        }
    }

    private async Task ServeAsync(Socket accepted, IPEndPoint address, CancellationToken stop)
    {
        using Socket browser = accepted;
        using Socket node = new(SocketType.Stream, ProtocolType.Tcp);
        await node.ConnectAsync(address, stop);
        bool losesResponse = false;
        await Task.WhenAny(CopyAsync(browser, node, NoteRequest, stop), CopyAsync(node, browser, Passes, stop));

        bool NoteRequest(string text)
        {
            if (text.StartsWith("POST ", StringComparison.Ordinal)
                && !text.Contains("dry_run=true", StringComparison.Ordinal))
            {
                losesResponse = Interlocked.Increment(ref _posts) == 1;
            }

            return true;
        }

        bool Passes(string text)
        {
            browser.LingerState = new(losesResponse, 0);
            return !losesResponse;
        }
    }

    private static async Task CopyAsync(Socket from, Socket to, Func<string, bool> passes, CancellationToken stop)
    {
        byte[] buffer = new byte[64 * 1024];
        while (await from.ReceiveAsync(buffer, stop) is > 0 and var count
            && passes(Encoding.Latin1.GetString(buffer, 0, count)))
        {
            await to.SendAsync(buffer.AsMemory(0, count), stop);
        }
    }
}
