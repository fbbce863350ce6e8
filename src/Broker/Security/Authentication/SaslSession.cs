using System.Buffers.Binary;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>The SASL state machine of one connection: login (KIP-43, KIP-152), session lifetime and re-authentication
/// (KIP-368).</summary>
internal sealed class SaslSession(
    IReadOnlyList<EnabledMechanism> enabled, ConnectionContext connection, RequestProcessor processor,
    AuthenticationCounts counts) : ISaslSession
{
    public const int MaxFramesPerLogin = 16;

    // Requests that are not part of a login are decoded up to this size, which also bounds their error responses.
    private const int MaxOtherRequestBytes = 4096;
    private const int MinReauthenticationIntervalMs = 1000;
    private const long MaxLifetimeMs = long.MaxValue / 2;

    private EnabledMechanism? _mechanism;
    private ISaslServer? _server;
    private Func<bool?>? _isConfirmed;
    private long? _expiresAtMs;
    private long _reauthenticationAllowedAtMs = long.MinValue;
    private int _frames;
    private bool _hasVersions;
    private bool _hasRawTokens;
    private bool _hasLoggedIn;

    public bool IsOpen { get; private set; }

    // Intercepts every frame before the login and after the session has ended, and the SaslHandshake that begins a
    // re-authentication. A SaslHandshake comes through to its ordinary handler, and gets ILLEGAL_SASL_STATE, if the
    // session has no lifetime or the last re-authentication began less than a second ago.
    public bool Intercepts(ReadOnlyMemory<byte> frame) => !IsOpen || IsUnconfirmedFor(frame)
        || (_expiresAtMs is { } expiry && processor.Clock.MonotonicMs()
            >= (KeyOf(frame) == ApiKey.SaslHandshake ? _reauthenticationAllowedAtMs : expiry));

    public async ValueTask<LoginStep> HandleAsync(ReadOnlyMemory<byte> frame)
    {
        ApiKey key = KeyOf(frame);
        if (IsOpen)
        {
            if (key != ApiKey.SaslHandshake)
            {
                return new LoginStep(null, "the session has expired") { IsExpired = true };
            }

            (IsOpen, _frames) = (false, 0);
            _reauthenticationAllowedAtMs = processor.Clock.MonotonicMs() + MinReauthenticationIntervalMs;
        }

        if (++_frames > MaxFramesPerLogin)
        {
            return new LoginStep(null, $"no authentication after {MaxFramesPerLogin} messages");
        }

        if (_server is not null && _hasRawTokens)
        {
            return await AuthenticateAsync(frame, null);
        }

        DecodedRequest request = key is ApiKey.SaslAuthenticate or ApiKey.SaslHandshake or ApiKey.ApiVersions
            || frame.Length <= MaxOtherRequestBytes
            ? processor.Decode(connection, frame, LanePolicy.HeavyBytes)
            : default;
        if (request.Body is null && _server is not null && frame.Length <= MaxOtherRequestBytes
            && RequestFrame.TryDecode(frame, out var header, out IApiMessage? other, out short version, out _))
        {
            request = request with { Header = header, Body = other, Version = version }; // an API of other listeners
        }

        return (_server, request.Body) switch
        {
            (_, null) => new LoginStep(null, "the request is malformed, or too large before authentication"),
            (null, ApiVersionsRequest) when !_hasVersions => await VersionsAsync(request),
            (null, SaslHandshakeRequest handshake) => Handshake(request, handshake.Mechanism),
            (null, _) => new LoginStep(null, $"the client sent a {key} request before the SASL handshake; "
                + "it needs security.protocol SASL_PLAINTEXT or SASL_SSL"),
            (_, SaslAuthenticateRequest body) => await AuthenticateAsync(body.AuthBytes, request),
            _ => Reject(request, $"Unexpected Kafka request of type {key} during SASL authentication"),
        };
    }

    public void Dispose() => (_server as IDisposable)?.Dispose();

    private static ApiKey KeyOf(ReadOnlyMemory<byte> frame) => (ApiKey)RequestProcessor.KeyOf(frame);

    /// <summary>Returns true if a request must end a session that began with <see cref="ScramUsers.Remembered"/>. That
    /// user may have been deleted while this node was down. Until the node has current metadata, it serves such a
    /// session only the requests that an election needs. If the credential then turns out to be gone, every request
    /// ends the session.</summary>
    private bool IsUnconfirmedFor(ReadOnlyMemory<byte> frame)
    {
        bool? isConfirmed = _isConfirmed is null ? true : _isConfirmed();
        if (isConfirmed is { } isKept)
        {
            _isConfirmed = isKept ? null : _isConfirmed;
            return !isKept;
        }

        return KeyOf(frame) is not (ApiKey.ApiVersions or ApiKey.Vote or ApiKey.BeginQuorumEpoch
            or ApiKey.EndQuorumEpoch or ApiKey.Fetch or ApiKey.FetchSnapshot);
    }

    private async ValueTask<LoginStep> VersionsAsync(DecodedRequest request)
    {
        RequestContext context = new(
            connection, request.Header, request.Version, processor.Clock.MonotonicMs(), new ReceiveBatch());
        var response = (ApiVersionsResponse)(await request.Entry.Handler.HandleAsync(context, request.Body!))!;
        _hasVersions = response.ErrorCode == ErrorCode.None;
        return new LoginStep(Encode(request, response));
    }

    private LoginStep Handshake(DecodedRequest request, string name)
    {
        SaslHandshakeResponse response = new() { Mechanisms = [.. enabled.Select(one => one.Name)] };
        string? error = null;
        if (enabled.FirstOrDefault(one => one.Name == name) is not { } chosen)
        {
            (response.ErrorCode, error) = (ErrorCode.UnsupportedSaslMechanism, $"Unsupported SASL mechanism {name}");
        }
        else if ((_mechanism ??= chosen) != chosen)
        {
            error = $"the mechanism cannot change from {_mechanism.Name} to {name}";
        }
        else
        {
            (_server, _hasRawTokens) = (chosen.NewServer(), request.Version == 0);
        }

        // Kafka does not respond to an unknown mechanism in a re-authentication.
        bool isSilent = _hasLoggedIn && response.ErrorCode != ErrorCode.None;
        return new LoginStep(isSilent ? null : Encode(request, response), error);
    }

    /// <param name="request">Null for a raw token.</param>
    private async ValueTask<LoginStep> AuthenticateAsync(ReadOnlyMemory<byte> token, DecodedRequest? request)
    {
        SaslResult result;
        try
        {
            result = await _server!.EvaluateAsync(token);
        }
        catch (SaslException error)
        {
            result = SaslResult.Failed(
                $"Authentication failed during {(_hasLoggedIn ? "re-" : "")}authentication due to invalid credentials "
                + $"with SASL mechanism {_mechanism!.Name}", error.Message);
        }
        catch (InvalidDataException error)
        {
            return new LoginStep(null, error.Message);
        }

        if (_hasLoggedIn && result.Principal is { } other && other != connection.Principal)
        {
            result = SaslResult.Failed("Cannot change principals during re-authentication from "
                + $"{Dotted(connection.Principal)}: {Dotted(other)}");
        }

        SaslAuthenticateResponse response = new()
        {
            ErrorCode = result.Error is null ? ErrorCode.None : ErrorCode.SaslAuthenticationFailed,
            ErrorMessage = result.Error ?? "",
            AuthBytes = result.Token,
            SessionLifetimeMs = result.Principal is null ? 0 : Open(result, request?.Version > 0),
        };

        // Removing a user closes the connections that have its principal. If that ran just before this connection got
        // its principal, it has missed this one, so check the credential again.
        if (result.IsRevoked?.Invoke() == true)
        {
            return new LoginStep(null, "the credential was removed during authentication");
        }

        return new LoginStep(
            request is { } wrapped ? Encode(wrapped, response) : EncodeRaw(result),
            result.Detail is null ? result.Error : $"{result.Error}: {result.Detail}");

        static string Dotted(string principal) => string.Join('.', principal.Split(':', 2));
    }

    /// <summary>Starts the session and returns the lifetime for the response.</summary>
    private long Open(SaslResult login, bool canReauthenticate)
    {
        long maxMs = _mechanism!.MaxSessionMs;
        long?[] limits = [maxMs > 0 ? maxMs : null, login.ExpiresAtMs - processor.Clock.WallClockMs()];
        long? lifetimeMs = limits.Min() is { } ms ? Math.Clamp(ms, 0, MaxLifetimeMs) : null;
        _expiresAtMs = processor.Clock.MonotonicMs() + lifetimeMs;
        _isConfirmed = login.IsConfirmed;
        connection.Principal = login.Principal!;
        connection.IsTokenAuthenticated |= login.IsToken;
        connection.TokenRequester = login.TokenRequester;
        connection.ScramLogin = login.ScramLogin;
        Interlocked.Add(ref counts.SuccessfulWithoutReauthentication, canReauthenticate || _hasLoggedIn ? 0 : 1);
        Dispose();
        (_server, _hasLoggedIn, IsOpen) = (null, true, true);
        return canReauthenticate ? lifetimeMs ?? 0 : 0;
    }

    // Frames a token for a client that sends its tokens without SaslAuthenticate requests (SaslHandshake version 0).
    // Returns null if there is nothing to send. Such a frame cannot carry an error. GSSAPI also sends no final token,
    // whereas the other mechanisms send one even if it is empty.
    private byte[]? EncodeRaw(SaslResult result)
    {
        byte[] frame = [0, 0, 0, 0, .. result.Token];
        BinaryPrimitives.WriteInt32BigEndian(frame, result.Token.Length);
        return result.Error is not null || (IsOpen && _mechanism!.Name == MechanismNames.Gssapi) ? null : frame;
    }

    private static LoginStep Reject(DecodedRequest request, string reason)
    {
        const ErrorCode Error = ErrorCode.IllegalSaslState;
        try
        {
            IApiMessage? response = request.Body switch
            {
                ProduceRequest { Acks: 0 } => null,
                ApiVersionsRequest => new ApiVersionsResponse { ErrorCode = Error },
                SaslHandshakeRequest => new SaslHandshakeResponse { ErrorCode = Error },
                CreateDelegationTokenRequest create =>
                    TokenResponses.Create(create, "User:ANONYMOUS", Error, request.Version),
                MetadataRequest metadata => new MetadataResponse
                {
                    ErrorCode = Error,
                    Topics =
                    [
                        .. (metadata.Topics ?? []).Select(topic => new MetadataResponse.MetadataResponseTopic
                        {
                            Name = topic.Name ?? "",
                            TopicId = topic.TopicId,
                            ErrorCode = Error,
                        }),
                    ],
                },
                ProduceRequest or CreateTopicsRequest or FindCoordinatorRequest =>
                    ErrorResponses.Create(request.Body, Error, reason, request.Version),
                var body => ErrorResponses.Create(body!, Error, version: request.Version),
            };
            return new LoginStep(response is null ? null : Encode(request, response), reason);
        }
        catch (Exception error) when (error is NotSupportedException or UnsupportedFieldException)
        {
            return new LoginStep(null, reason); // this API or version cannot carry the error
        }
    }

    private static byte[] Encode(DecodedRequest request, IApiMessage response)
    {
        using EncodedFrame frame = ResponseFrame.Encode(response, request.Version, request.Header.CorrelationId);
        return frame.ToArray();
    }
}
