using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Client.Network;

/// <summary>A TCP or TLS connection that reads whole frames and writes gathered requests.</summary>
/// <remarks>Allows one reader and one writer at a time; disposal fails both. Without TLS, a dedicated thread reads and
/// handles responses, because the pool would wake two more threads for each.</remarks>
internal sealed class SocketLink : IDisposable
{
    private const int ChunkBytes = 64 * 1024;
    private const int LengthBytes = sizeof(int);

    // The most memory that a length prefix alone can reserve. Beyond it the buffer grows as data arrives, unless this
    // connection has already received a frame of that size.
    private const int TrustedBytes = 4 * 1024 * 1024;

    private readonly string _name;
    private readonly Socket _socket;
    private readonly SslStream? _tls;
    private readonly int _maxFrameBytes;
    private readonly byte[] _chunk = new byte[ChunkBytes];
    private int _trustedBytes = TrustedBytes;
    private int _from;
    private int _to;

    private SocketLink(string name, Socket socket, SslStream? tls, int maxFrameBytes)
    {
        _name = name;
        _socket = socket;
        _tls = tls;
        _maxFrameBytes = maxFrameBytes;
    }

    /// <summary>True when a complete frame is buffered, so <see cref="ReceiveAsync"/> will not wait.</summary>
    public bool HasFrame
    {
        get
        {
            int held = _to - _from - LengthBytes;
            return held >= 0 && (uint)BinaryPrimitives.ReadInt32BigEndian(_chunk.AsSpan(_from)) <= (uint)held;
        }
    }

    /// <summary>The requests for the next <see cref="FlushAsync"/>.</summary>
    public RequestBuffer Requests { get; } = new();

    public static Dialer NewDialer(BrokerAddress address, ClientOptions options) => new(address.Host, address.Port)
    {
        Connect = (socket, target, cancellation) =>
        {
            SetBuffers(socket, options);
            return options.UsesTls
                ? socket.ConnectAsync(target, cancellation)
                : ConnectOnThreadAsync(socket, target, $"kafka {address}", cancellation);
        },
    };

    /// <exception cref="SocketException">The connection was refused, or the host is unknown.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The TLS handshake failed.</exception>
    public static async Task<SocketLink> ConnectAsync(
        Dialer dialer, BrokerAddress address, ClientOptions options, SetupProgress setup,
        CancellationToken cancellation)
    {
        Socket socket = await dialer.DialAsync(setup, cancellation).NoContext();
        try
        {
            setup.Enter(options.UsesTls ? SetupStep.Tls : SetupStep.Versions);
            SslStream? tls = options.UsesTls
                ? await TlsStreams.OpenAsync(socket, address.Host, options.Tls, cancellation).NoContext()
                : null;
            return new SocketLink($"kafka {address}", socket, tls, options.MaxResponseBytes);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public ValueTask FlushAsync() => _tls is null ? Requests.WriteAsync(_socket) : Requests.WriteAsync(_tls);

    /// <summary>Returns the next frame without its length prefix; null if the peer closed between frames.</summary>
    /// <exception cref="InvalidDataException">The frame is truncated or has an invalid length.</exception>
    public async ValueTask<FrameBytes?> ReceiveAsync()
    {
        if (_tls is null)
        {
            await new DedicatedThreadAwaiter(_name);
        }

        while (_to - _from < LengthBytes)
        {
            if (await FillAsync().NoContext() == 0)
            {
                return _to == _from ? null : throw new InvalidDataException("the connection ended within a frame");
            }
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(_chunk.AsSpan(_from));
        if (length < LengthBytes || length > _maxFrameBytes)
        {
            throw new InvalidDataException(ResponseFrame.DescribeInvalidLength(length, _maxFrameBytes));
        }

        _from += LengthBytes;
        byte[] frame = BytePool.Rent(Math.Min(length, _trustedBytes));
        try
        {
            int have = Math.Min(length, _to - _from);
            _chunk.AsSpan(_from, have).CopyTo(frame);
            _from += have;
            while (have < length)
            {
                if (have == frame.Length)
                {
                    frame = FrameBytes.Grow(frame, length);
                }

                int read = await ReadAsync(frame.AsMemory(have, Math.Min(frame.Length, length) - have)).NoContext();
                have += read > 0 ? read : throw new InvalidDataException("the connection ended within a frame");
            }

            _trustedBytes = Math.Max(_trustedBytes, length);
            return new FrameBytes(frame, length);
        }
        catch
        {
            BytePool.Return(frame);
            throw;
        }
    }

    // Closing the socket also fails pending reads and writes of the TLS stream.
    public void Dispose() => _socket.Dispose();

    private ValueTask<int> ReadAsync(Memory<byte> target) => _tls is null
        ? ValueTask.FromResult(Read(target.Span))
        : _tls.ReadAsync(target);

    // On the reader's own thread.
    private int Read(Span<byte> target)
    {
        while (true)
        {
            _socket.Poll(Timeout.Infinite, SelectMode.SelectRead);
            int read = _socket.Receive(target, SocketFlags.None, out SocketError error);
            if (error != SocketError.WouldBlock)
            {
                return error == SocketError.Success ? read : throw new SocketException((int)error);
            }
        }
    }

    // Connects synchronously on a dedicated thread. After Socket.ConnectAsync, the runtime's socket thread would wake
    // for every response on this socket.
    private static async ValueTask ConnectOnThreadAsync(
        Socket socket, IPEndPoint target, string name, CancellationToken cancellation)
    {
        await new DedicatedThreadAwaiter(name, isAlwaysNew: true); // the dialer must be free to start the next attempt
        using CancellationTokenRegistration abort = cancellation.Register(socket.Dispose);
        socket.Connect(target);
        socket.Blocking = false;
    }

    // Set only configured sizes, because a fixed size disables the system's auto-tuning.
    private static void SetBuffers(Socket socket, ClientOptions options)
    {
        if (options.SendBufferBytes > 0)
        {
            socket.SendBufferSize = options.SendBufferBytes;
        }

        if (options.ReceiveBufferBytes > 0)
        {
            socket.ReceiveBufferSize = options.ReceiveBufferBytes;
        }
    }

    private async ValueTask<int> FillAsync()
    {
        if (_from > 0)
        {
            _chunk.AsSpan(_from, _to - _from).CopyTo(_chunk);
            _to -= _from;
            _from = 0;
        }

        int read = await ReadAsync(_chunk.AsMemory(_to)).NoContext();
        _to += read;
        return read;
    }
}
