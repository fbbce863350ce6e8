using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>One connection of a channel: connects, negotiates versions, logs in, then sends and receives until it
/// fails.</summary>
internal sealed class ChannelSession(
    PeerSocketChannel channel, Dialer dialer, SetupProgress setup, string clientId, TimeProvider time)
    : IChannelSession
{
    /// <summary>The version of ApiVersions in the handshake. The negotiated version also limits later ApiVersions
    /// requests on the connection. Only version 4 lists kraft.version, without which no voter can be added
    /// (KIP-1022).</summary>
    private const short ApiVersionsVersion = 4;
    private const int MaxResponseBytes = 512 * 1024 * 1024;
    private const double UsedLifetime = 0.85;

    private readonly RequestBuffer _requests = new();
    private readonly FrameReader _frames = new(MaxResponseBytes, null);
    private readonly ReceiveTurns _turns = new(time);
    private readonly CancellationTokenSource _closing = new();
    private NegotiatedVersions? _versions;
    private Socket? _socket;
    private SocketStream? _plain;
    private TlsStream? _tls;
    private long? _replaceAtMs;

    public bool IsWritable { get; set; }

    public bool IsExpiring => _replaceAtMs is { } due && time.MonotonicMs() >= due;

    public void Dispose()
    {
        // Use the name's next address for the next connection if this one has failed before its handshake was complete.
        // Also do so for a target without a node id, because its name may stand for several nodes.
        if ((_versions is null || channel.Target.NodeId < 0) && !_closing.IsCancellationRequested)
        {
            dialer.SkipAddress();
        }

        _closing.Cancel();
    }

    /// <summary>Adds a call to the next write, encoded again if the peer supports only older versions.</summary>
    public bool TryAdd(OutgoingCall call)
    {
        if (!_versions!.TryChoose(call.Key, 0, call.Version, out short version) || !call.TryLower(version, clientId))
        {
            return false;
        }

        _requests.Add(call.TakeFrame());
        return true;
    }

    public async Task FlushAsync()
    {
        try
        {
            ValueTask write = WriteAsync();
            bool isDone = IsWritable = write.IsCompletedSuccessfully;
            await write;
            if (!isDone)
            {
                channel.OnWritable(this, isNew: false);
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException or IOException)
        {
            channel.OnBroken(this, RpcStatus.Disconnected, error.Message);
        }
    }

    public async Task RunAsync()
    {
        try
        {
            using Socket socket = _socket = await dialer.DialAsync(setup, _closing.Token);
            using CancellationTokenRegistration abort = _closing.Token.Register(socket.Dispose);
            socket.Blocking = false;
            _plain = new SocketStream(socket);
            _versions = channel.Security is { } security ? await LogInAsync(security) : await NegotiateAsync();
            channel.OnWritable(this, isNew: true);
            await ReceiveAsync((frame, owner) =>
            {
                channel.OnFrame(this, frame, owner);
                _turns.EndTurn();
                return true;
            });
        }
        catch (SocketException error)
        {
            RpcStatus status = error.SocketErrorCode == SocketError.ConnectionRefused && _socket is null
                ? RpcStatus.Refused
                : RpcStatus.Disconnected;
            channel.OnBroken(this, status, error.SocketErrorCode.ToString());
        }
        catch (Exception error) when (
            error is ObjectDisposedException or IOException or InvalidDataException or OperationCanceledException
                or AuthenticationException)
        {
            channel.OnBroken(this, RpcStatus.Disconnected, error.Message);
        }
        finally
        {
            _tls?.Dispose();
            _plain?.Dispose();
            _frames.Dispose();
        }
    }

    private Task<NegotiatedVersions> NegotiateAsync()
    {
        setup.Enter(SetupStep.Versions);
        return NegotiatedVersions.RequestAsync(
            ApiVersionsVersion, ExchangeAsync, ClientTraffic.IsNode(clientId) ? ClientTraffic.NodeVersion : null);
    }

    private async Task<NegotiatedVersions> LogInAsync(IPeerSecurity security)
    {
        ThreadSwitch pool = new(NodeScheduler.RunInPool);
        long lastSentMs = 0;
        try
        {
            await pool;
            if (security.UsesTls)
            {
                setup.Enter(SetupStep.Tls);
                _tls = new TlsStream(_plain!, isServer: false);
                _tls.Transport.AfterReceive = _ => pool;
                await security.ConnectTlsAsync(_tls.Ssl, channel.Target.Host, _closing.Token);
                _tls.Transport.AfterReceive = null;
            }

            NegotiatedVersions versions = await NegotiateAsync();
            if (security.NewSaslClient(channel.Target.Host) is { } client)
            {
                setup.Enter(SetupStep.Login);
                long lifetimeMs = await SaslLogin.RunAsync(CallAsync, versions, client, _closing.Token);
                _replaceAtMs = lifetimeMs > 0 ? lastSentMs + (long)(lifetimeMs * UsedLifetime) : null;
            }

            security.OnHandshake(channel.Target, null);
            return versions;
        }
        catch (Exception error) when (
            error is AuthenticationException or CryptographicException or SaslException or IOException)
        {
            if (!_closing.IsCancellationRequested)
            {
                security.OnHandshake(channel.Target, error.GetBaseException().Message);
            }

            throw new IOException(error.Message, error);
        }

        async Task<IApiMessage> CallAsync(IApiMessage request, short version)
        {
            lastSentMs = time.MonotonicMs();
            byte[] frame = await ExchangeAsync(request, version);
            await pool; // SCRAM derives a key next
            return ResponseFrame.Decode(frame, request.Key, version, NegotiatedVersions.HandshakeCorrelationId)
                ?? throw new IOException($"the response to {request.Key} is malformed");
        }
    }

    private ValueTask WriteAsync() => _tls is null ? _requests.WriteAsync(_socket!) : _requests.WriteAsync(_tls.Ssl);

    private async Task<byte[]> ExchangeAsync(IApiMessage request, short version)
    {
        _requests.Add(RequestFrame.Encode(request, version, NegotiatedVersions.HandshakeCorrelationId, clientId));
        await WriteAsync();
        byte[] response = [];
        await ReceiveAsync((frame, owner) =>
        {
            using (owner)
            {
                response = frame.ToArray();
                return false;
            }
        });
        return response;
    }

    /// <summary>Passes each frame and its owner to <paramref name="take"/>, until that returns false.</summary>
    private async Task ReceiveAsync(Func<ReadOnlyMemory<byte>, IDisposable, bool> take)
    {
        while (true)
        {
            while (_frames.TryTake(out ReadOnlyMemory<byte> frame, out IDisposable? owner))
            {
                if (!take(frame, owner!))
                {
                    return;
                }
            }

            if (_frames.InvalidLength is { } length)
            {
                throw new IOException(ResponseFrame.DescribeInvalidLength(length, MaxResponseBytes));
            }

            ValueTask<int> receive = _tls is not null
                ? _tls.ReceiveAsync(_frames.GetReceiveBuffer())
                : _plain!.ReceiveAsync(_frames.GetReceiveBuffer());
            bool wasImmediate = receive.IsCompleted;
            int received = await receive;
            if (received == 0)
            {
                throw new IOException("connection closed by the peer");
            }

            _frames.Advance(received);
            if (_turns.ShouldYield(_frames, wasImmediate, hasRecords: channel.AwaitsRecords))
            {
                await Task.Yield();
            }
        }
    }
}
