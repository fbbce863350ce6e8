using System.Net.Sockets;
using Amazon.Runtime;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>The HTTP connections of both SDKs. After each wait they continue in the thread pool.</summary>
/// <remarks>A node handles requests on the threads that wait for its sockets. A transfer, its encryption and the disk
/// reads of an upload would otherwise run there too, and delay producers.</remarks>
internal sealed class StoreConnections : HttpClientFactory
{
    /// <summary>Has no timeout, because each request has its own.</summary>
    public static HttpClient Client { get; } = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        ConnectCallback = ConnectAsync,
    })
    { Timeout = Timeout.InfiniteTimeSpan };

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => Client;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            LimitUnsentBytes(socket);
            await socket.ConnectAsync(context.DnsEndPoint, cancellation);
            await Task.Yield();
            return new PooledStream(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Sets Linux's TCP_NOTSENT_LOWAT. The socket would otherwise accept megabytes at once, and while they leave over a
    // slow link, the request would seem to make no progress and would time out.
    private static void LimitUnsentBytes(Socket socket)
    {
        const int TcpNotSentLowWatermark = 25;
        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption(
                    (int)ProtocolType.Tcp, TcpNotSentLowWatermark, BitConverter.GetBytes(WorkSlices.Bytes));
            }
        }
        catch (SocketException)
        {
            // Some emulators lack the option, and only very slow links need it.
        }
    }

    private sealed class PooledStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            // The socket's thread completes only an empty read, which waits for data. The bytes are then copied on a
            // thread of the pool.
            ValueTask<int> wait = base.ReadAsync(Memory<byte>.Empty, cancellationToken);
            bool waits = !wait.IsCompleted;
            _ = await wait;
            if (waits)
            {
                await Task.Yield();
            }
            else
            {
                WorkSlices.Pause();
            }

            Memory<byte> piece = buffer[..Math.Min(buffer.Length, WorkSlices.Bytes)];
            return piece.IsEmpty ? 0 : await base.ReadAsync(piece, cancellationToken);
        }

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            ValueTask write = base.WriteAsync(buffer, cancellationToken);
            bool waits = !write.IsCompleted;
            await write;
            if (waits)
            {
                await Task.Yield();
            }
        }
    }
}
