using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Security;
using Microsoft.IdentityModel.JsonWebTokens;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>The signing keys of an identity provider, as its JSON Web Key Set (JWKS) lists them. Thread-safe.</summary>
/// <remarks>
/// <para>A provider changes its keys from time to time. So a token that no known key verifies starts an early refresh,
/// and its login waits up to 5 s for that. Anybody can send such tokens, so these refreshes are limited to one a minute
/// for each key id, and one a second in all. The regular refresh is started by a login too.</para>
/// <para>A refresh that brings no usable key keeps the previous ones. Until the cache has its first keys, it keeps
/// trying by itself.</para>
/// </remarks>
internal sealed class JwksCache : IDisposable
{
    public const string UrlKey = "sasl.oauthbearer.jwks.endpoint.url";

    // These three limit the requests that tokens can cause. As in Kafka, each key id has its own interval, so that an
    // outdated token does not delay a new key.
    private const int KeyIdIntervalMs = 60_000;
    private const int MaxKeyIds = 16;
    private const int MinIntervalMs = 1000;

    // The longest waits of a login for a refresh. If the provider is slow, a token with a known key waits only briefly.
    // A token with an unknown key waits longer, but less than a client's connect timeout.
    private const int KnownKeyWaitMs = 1000;
    private const int UnknownKeyWaitMs = 5000;

    private static readonly ConditionKind Stale = new(
        "token-keys-stale", "A listener cannot refresh the keys of its identity provider",
        $"Check the provider at {UrlKey}. Until it is back, tokens with a new key are rejected, and all tokens at a "
        + "node that has started meanwhile.")
    {
        PatienceMs = 0, // A refresh has retries of its own.
        LapseMs = 600_000, // Only logins start a refresh.
    };

    private readonly Lock _lock = new();
    private readonly ListenerConfig _config;
    private readonly TimeProvider _time;
    private readonly ConditionBoard _conditions;
    private readonly Uri _url;
    private readonly OAuthHttp _http;
    private readonly long _backoffMs;
    private readonly long _maxBackoffMs;
    private readonly long _refreshMs;
    private readonly List<(int Hash, long AtMs)> _triedKeyIds = [];
    private volatile SigningKeys _keys = SigningKeys.None;
    private Task _refresh = Task.CompletedTask;
    private ITimer? _firstKeysTimer;
    private volatile bool _isDisposed;
    private long _refreshAtMs;
    private long _waitUntilMs;
    private long _earlyRefreshAtMs;

    public JwksCache(ListenerConfig config, JaasEntry entry, TimeProvider time, ConditionBoard conditions)
    {
        (_config, _time, _conditions, _url) = (config, time, conditions, OAuthHttp.UrlOf(config.GetString, UrlKey));
        _http = new OAuthHttp(config.GetString, entry.Options);
        _backoffMs = config.GetLong("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms");
        _maxBackoffMs = config.GetLong("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms");
        _refreshMs = _url.IsFile
            ? MinIntervalMs
            : Math.Clamp(config.GetLong("sasl.oauthbearer.jwks.endpoint.refresh.ms"), MinIntervalMs, uint.MaxValue);
    }

    /// <summary>The listener's name until the first keys have arrived, and then null.</summary>
    public string? ListenerWithoutKeys => _keys == SigningKeys.None ? _config.Name : null;

    /// <summary>Reads the keys of a file: URL. Unlike a provider that is down, a wrong file stops a start.</summary>
    /// <exception cref="NodeConfigException">The file has no keys.</exception>
    public void RequireFile()
    {
        if (_url.IsFile && LoadFile() is { } error)
        {
            throw _config.Invalid(UrlKey, error);
        }
    }

    /// <summary>Begins to load the first keys. The node does not wait for them: the provider may start later than the
    /// node after a power loss, or may itself need Kafka.</summary>
    public void Start()
    {
        TimeSpan interval = TimeSpan.FromMilliseconds(MinIntervalMs);
        _firstKeysTimer = _time.CreateTimer(_ => LoadFirstKeys(), null, interval, interval);
        LoadFirstKeys();
    }

    public void Dispose()
    {
        _isDisposed = true;
        _firstKeysTimer?.Dispose();
    }

    /// <summary>Checks the signature. Only the keys of the set and their asymmetric algorithms count.</summary>
    /// <exception cref="InvalidDataException">There are no keys yet. That closes the connection, so the client tries
    /// again, whereas many clients give up after an authentication error.</exception>
    public async ValueTask<bool> VerifyAsync(JsonWebToken token)
    {
        if (!SigningKeys.CanVerify(token))
        {
            return false;
        }

        long deadlineMs = _time.MonotonicMs() + UnknownKeyWaitMs;
        (Task due, long dueDeadlineMs) = RefreshIfDue();
        await WaitAsync(due, dueDeadlineMs);
        SigningKeys known = _keys;
        if (await known.VerifyAsync(token))
        {
            return true;
        }

        // A refresh that is already running may have started before the provider had the token's key. So if it does not
        // bring that key, another refresh follows.
        await WaitAsync(Volatile.Read(ref _refresh), deadlineMs);
        if (_keys != known && await (known = _keys).VerifyAsync(token))
        {
            return true;
        }

        await WaitAsync(RefreshFor(token.Kid ?? ""), deadlineMs);
        return _keys == SigningKeys.None
            ? throw new InvalidDataException($"no token can be checked, because {UrlKey} has given no keys yet")
            : _keys != known && await _keys.VerifyAsync(token);
    }

    private void LoadFirstKeys()
    {
        lock (_lock)
        {
            if (_keys != SigningKeys.None)
            {
                _firstKeysTimer?.Dispose();
            }
            else if (_refresh.IsCompleted)
            {
                _refresh = RefreshAsync(delayMs: 0);
            }
        }
    }

    private async Task WaitAsync(Task refresh, long deadlineMs) =>
        await refresh.WaitAsync(TimeSpan.FromMilliseconds(Math.Max(0, deadlineMs - _time.MonotonicMs())), _time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Returns the regular refresh, and the time until which logins wait for it.</summary>
    private (Task Refresh, long DeadlineMs) RefreshIfDue()
    {
        lock (_lock)
        {
            long now = _time.MonotonicMs();
            if (_refresh.IsCompleted && now >= _refreshAtMs)
            {
                _waitUntilMs = now + KnownKeyWaitMs;
                _refresh = RefreshAsync(delayMs: 0);
            }

            return (_refresh, _waitUntilMs);
        }
    }

    /// <summary>Starts an early refresh for a token that no key verifies, unless its key id has just had one.</summary>
    private Task RefreshFor(string keyId)
    {
        lock (_lock)
        {
            // Only the hash of a key id is kept, because a client can make an id as long as a token.
            (long now, int hash) = (_time.MonotonicMs(), StringComparer.Ordinal.GetHashCode(keyId));
            _triedKeyIds.RemoveAll(one => now - one.AtMs >= KeyIdIntervalMs);
            if (_refresh.IsCompleted && !_triedKeyIds.Exists(one => one.Hash == hash))
            {
                _triedKeyIds.Add((hash, now));
                _triedKeyIds.RemoveRange(0, Math.Max(0, _triedKeyIds.Count - MaxKeyIds));
                long delayMs = _url.IsFile ? 0 : Math.Max(0, _earlyRefreshAtMs - now);
                _earlyRefreshAtMs = now + delayMs + MinIntervalMs;
                _refresh = RefreshAsync(delayMs);
            }

            return _refresh;
        }
    }

    private async Task RefreshAsync(long delayMs)
    {
        if (delayMs > 0)
        {
            await _time.DelayAsync(delayMs);
        }

        Report(await LoadWithRetriesAsync());
    }

    private void Report(string? error) => _conditions.Report(Stale, _config.Name, error switch
    {
        null => null,
        _ when _keys == SigningKeys.None =>
            new($"Listener {_config.Name} has no keys yet, so it accepts no token, and keeps trying: {error}"),
        _ => new($"Listener {_config.Name} could not refresh its keys, and keeps the previous ones: {error}"),
    });

    // Retries after every failure, whatever the HTTP status, as Kafka does. Returns the last error, or null after a
    // success.
    private async Task<string?> LoadWithRetriesAsync()
    {
        ProviderBackoff backoff = new(_backoffMs, _url.IsFile ? 0 : _maxBackoffMs, _time);
        string? error;
        do
        {
            error = _url.IsFile ? LoadFile() : await DownloadAsync();
            if (_keys == SigningKeys.None)
            {
                Report(error); // no login works meanwhile, so the finding does not wait for the last retry
            }
        }
        while (error is not null && await backoff.WaitAsync() && !_isDisposed);

        lock (_lock)
        {
            _refreshAtMs = _time.MonotonicMs() + (error is null ? _refreshMs : Math.Min(_refreshMs, KeyIdIntervalMs));
            if (error is not null && !_url.IsFile)
            {
                _triedKeyIds.Clear(); // a new key must work as soon as the provider is back
            }
        }

        return error;
    }

    private string? LoadFile()
    {
        try
        {
            return Store(KeyStores.ReadText(_url.LocalPath));
        }
        catch (SecurityConfigException error)
        {
            return error.Message;
        }
    }

    private async Task<string?> DownloadAsync()
    {
        using HttpRequestMessage request = new(HttpMethod.Get, _url);
        (string json, ProviderError? error) = await _http.SendAsync(request, []);
        return error?.Text ?? Store(json);
    }

    private string? Store(string json)
    {
        if (SigningKeys.Parse(json) is not { } keys)
        {
            return "the content is not a JSON Web Key Set with an RSA, EC or EdDSA signing key";
        }

        _keys = keys;
        return null;
    }
}
