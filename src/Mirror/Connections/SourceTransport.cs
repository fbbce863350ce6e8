using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Network;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Connections;

/// <summary>Gives the partition leaders of this node the client's connections to a source. Thread-safe.</summary>
/// <remarks>Unlike other channels, these encode a request after <c>Send</c> has returned. The mirror sends one request
/// at a time, and leaves it alone until its completion.</remarks>
internal sealed class SourceTransport : IMirrorSource
{
    // A provider of the node can give a new password, so a rejected login is read again after this time.
    private const long RenewalMs = 5000;

    private readonly ConcurrentDictionary<(string Host, int Port), string> _errors = new();
    private readonly Lock _lock = new();
    private readonly Func<SourceOptions> _read;
    private readonly TimeProvider _time;
    private readonly ITransport _channels;
    private volatile SourceOptions? _options;
    private volatile string? _optionsError;
    private long _renewAtMs = long.MinValue;

    /// <param name="read">Reads the login. It may open files.</param>
    /// <param name="wrap">Adds the faults of a test cluster.</param>
    public SourceTransport(Func<SourceOptions> read, TimeProvider time, Func<ITransport, ITransport> wrap)
    {
        (_read, _time, _channels) = (read, time, wrap(new Channels(this)));
        Renew();
    }

    public IRpcChannel Open(PeerEndpoint target, string purpose) => _channels.Open(target, purpose);

    public string? ErrorOf(PeerEndpoint target) =>
        _optionsError ?? _errors.GetValueOrDefault((target.Host, target.Port));

    public void Dispose()
    {
        lock (_lock)
        {
            _renewAtMs = long.MaxValue;
            _options?.Dispose();
        }
    }

    private void Renew()
    {
        lock (_lock)
        {
            if (_time.MonotonicMs() < _renewAtMs)
            {
                return;
            }

            _renewAtMs = _time.MonotonicMs() + RenewalMs;
            _options?.Dispose();
            try
            {
                (_options, _optionsError) = (_read(), null);
            }
            catch (Exception error) when (error is ArgumentException or InvalidDataException)
            {
                (_options, _optionsError) = (null, $"this node cannot use the credentials: {error.Message}");
            }
        }
    }

    private sealed class Channels(SourceTransport owner) : ITransport
    {
        public IRpcChannel Open(PeerEndpoint target, string purpose) => new Channel(owner, target);
    }

    private sealed class Channel(SourceTransport owner, PeerEndpoint target) : IRpcChannel
    {
        private readonly Lock _lock = new();
        private SourceOptions? _options;
        private BrokerSocketChannel? _socket;
        private bool _isDisposed;

        public PeerEndpoint Target => target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion) =>
            _ = SendAsync(request, maxVersion, timeout, completion);

        public void Disconnect()
        {
            lock (_lock)
            {
                Close();
            }
        }

        public void Dispose()
        {
            lock (_lock)
            {
                _isDisposed = true;
                Close();
            }
        }

        private static RpcStatus StatusOf(BrokerResponse response) => response.Status switch
        {
            ResponseStatus.Ok => RpcStatus.Ok,
            ResponseStatus.TimedOut => RpcStatus.TimedOut,
            ResponseStatus.UnsupportedVersion => RpcStatus.UnsupportedVersion,
            _ => response.IsPortClosed ? RpcStatus.Refused : RpcStatus.Disconnected,
        };

        private async Task SendAsync(
            IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            SourceOptions? options = owner._options;
            Task<BrokerResponse> sent =
                SocketFor(options)?.SendAsync(request, new VersionRange(0, maxVersion), timeout, endsInline: true)
                ?? Task.FromResult(BrokerResponse.Failed(ResponseStatus.Unreachable, null));
            BrokerResponse response = await sent.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (response.Reason is { } reason)
            {
                owner._errors[(target.Host, target.Port)] = options!.Hide(reason);
            }
            else
            {
                owner._errors.TryRemove((target.Host, target.Port), out _);
            }

            if (options is null || response.Status == ResponseStatus.AuthenticationFailed)
            {
                owner.Renew();
            }

            completion(new RpcResult(StatusOf(response), response.Message, response.Version, response));
        }

        private BrokerSocketChannel? SocketFor(SourceOptions? options)
        {
            lock (_lock)
            {
                if (options != _options)
                {
                    Close();
                    _options = options;
                }

                return _isDisposed || options is null
                    ? null
                    : _socket ??= new BrokerSocketChannel(new BrokerAddress(target.Host, target.Port), options.Client);
            }
        }

        private void Close()
        {
            _ = _socket?.DisposeAsync().AsTask();
            _socket = null;
        }
    }
}
