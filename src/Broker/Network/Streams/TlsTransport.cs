using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>The encrypted bytes below an SslStream. Moves many TLS records in one system call, where SslStream would
/// make one or two calls for each record.</summary>
internal sealed class TlsTransport(IConnectionStream socket, bool isServer) : ForwardStream
{
    public const int BulkBytes = 128 * 1024;

    private const int IdleBytes = 4 * 1024;
    private const byte HandshakeRecord = 0x16;
    private const byte AlertRecord = 0x15;
    private const byte CipherChangeRecord = 0x14;

    // Clients recognize this alert, and tell their users that the listener needs TLS.
    private static readonly byte[] Alert = [AlertRecord, 3, 3, 0, 2, 2, 0x50];
    private static readonly byte[] CertificateUnknown = [AlertRecord, 3, 3, 0, 2, 2, 46];

    private readonly byte[] _idle = new byte[IdleBytes];
    private readonly ReadOnlyMemory<byte>[] _segment = new ReadOnlyMemory<byte>[1];

    // SslStream sends the last handshake message before it validates the client, and then has no way to send an alert.
    // A server therefore holds its messages until it needs input or EndHandshakeAsync is called.
    private byte[]? _held = isServer ? [] : null;
    private byte[]? _bulk;
    private byte[]? _batch;
    private int _batchLength;
    private Memory<byte> _unread;
    private long _receivedBytes;
    private bool _wasFull;

    /// <summary>Receives the total of bytes after each receive, and chooses the thread that decrypts them. Null after
    /// the login.</summary>
    public Func<long, ThreadSwitch>? AfterReceive { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _unread.IsEmpty ? ReceiveAsync(buffer) : new ValueTask<int>(Take(buffer));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_held is not null)
        {
            _held = [.. _held, .. buffer.Span];
            return default;
        }

        if (_batch is null)
        {
            return SendAsync(buffer);
        }

        buffer.CopyTo(_batch.AsMemory(_batchLength));
        _batchLength += buffer.Length;
        return default;
    }

    /// <summary>Sends the server's last handshake message if the client is accepted, and otherwise an alert. If the
    /// server only closed the connection, Java clients would retry without end. With TLS 1.3 no alert is sent, because
    /// it would have to be encrypted.</summary>
    public ValueTask EndHandshakeAsync(bool isAccepted)
    {
        byte[] last = !isAccepted && _held is [CipherChangeRecord or HandshakeRecord, ..] ? CertificateUnknown : _held!;
        _held = null;
        return last.Length > 0 ? SendAsync(last) : default;
    }

    /// <summary>Collects up to <see cref="BulkBytes"/> of writes until <see cref="SendBatchAsync"/>.</summary>
    public void BeginBatch() => (_batch, _batchLength) = (ArrayPool<byte>.Shared.Rent(BulkBytes), 0);

    public async ValueTask SendBatchAsync()
    {
        byte[] batch = _batch!;
        _batch = null;
        await WriteAsync(batch.AsMemory(0, _batchLength));
        _segment[0] = default;
        ArrayPool<byte>.Shared.Return(batch);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private ValueTask SendAsync(ReadOnlyMemory<byte> bytes)
    {
        _segment[0] = bytes;
        return socket.SendAsync(_segment);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        if (_held is { Length: > 0 } held)
        {
            _held = [];
            await SendAsync(held);
        }

        // Rent the large buffer only after the login, and only if the last receive has filled its buffer. So an idle
        // connection usually holds only the small one.
        _bulk = _wasFull && AfterReceive is null ? ArrayPool<byte>.Shared.Rent(BulkBytes) : null;
        byte[] target = _bulk ?? _idle;
        int received = await socket.ReceiveAsync(target);
        if (isServer && _receivedBytes == 0 && received > 0 && target[0] != HandshakeRecord)
        {
            await WriteAsync(Alert);
            throw new AuthenticationException(
                "the client does not use TLS; it needs security.protocol SSL or SASL_SSL");
        }

        (_unread, _wasFull) = (target.AsMemory(0, received), received == target.Length);
        _receivedBytes += received;
        if (AfterReceive is { } after)
        {
            await after(_receivedBytes);
        }

        return Take(buffer);
    }

    private int Take(Memory<byte> buffer)
    {
        int count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = count < _unread.Length ? _unread[count..] : default;
        if (_unread.IsEmpty && _bulk is not null)
        {
            ArrayPool<byte>.Shared.Return(_bulk);
            _bulk = null;
        }

        return count;
    }
}
