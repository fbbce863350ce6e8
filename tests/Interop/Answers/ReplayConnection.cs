using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>A connection for raw frames.</summary>
internal sealed class ReplayConnection(Stream stream) : IDisposable
{
    private const byte TlsAlert = 21;
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(15);

    public static async Task<ReplayConnection> OpenAsync(IPEndPoint broker, SslClientAuthenticationOptions? tls = null)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(broker);
        NetworkStream plain = new(socket, ownsSocket: true);
        if (tls is null)
        {
            return new ReplayConnection(plain);
        }

        SslStream secure = new(plain);
        await secure.AuthenticateAsClientAsync(tls);
        return new ReplayConnection(secure);
    }

    public async Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        byte[] bytes = new byte[sizeof(int) + frame.Length];
        BinaryPrimitives.WriteInt32BigEndian(bytes, frame.Length);
        frame.CopyTo(bytes.AsMemory(sizeof(int)));
        await SendRawAsync(bytes);
    }

    /// <summary>Sends bytes. The next receive reports if the broker has closed the connection.</summary>
    public Task SendRawAsync(byte[] bytes) =>
        Record.ExceptionAsync(() => stream.WriteAsync(bytes).AsTask()).AsTask();

    /// <summary>True if the connection stays open without a response for a moment.</summary>
    public async Task<bool> IsSilentAsync()
    {
        using CancellationTokenSource moment = new(TimeSpan.FromMilliseconds(500));
        return await Record.ExceptionAsync(() => FillAsync(new byte[1], moment.Token)) is OperationCanceledException;
    }

    /// <summary>Returns the next response, or null if the broker closed the connection.</summary>
    /// <exception cref="OperationCanceledException">No response arrived in time.</exception>
    public async Task<byte[]?> ReceiveAsync()
    {
        using CancellationTokenSource limit = new(WaitLimit);
        byte[] length = new byte[sizeof(int)];
        if (!await FillAsync(length, limit.Token) || length[0] == TlsAlert)
        {
            return null;
        }

        byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        return await FillAsync(frame, limit.Token) ? frame : null;
    }

    public void Dispose() => stream.Dispose();

    private async Task<bool> FillAsync(Memory<byte> target, CancellationToken cancellation)
    {
        try
        {
            await stream.ReadExactlyAsync(target, cancellation);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
