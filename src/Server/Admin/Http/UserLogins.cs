using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Authenticates HTTP requests as users of the cluster: by Basic credentials, session cookie or client
/// certificate. Thread-safe.</summary>
internal sealed class UserLogins(
    KafkaNode node, NodeSecurity security, AdminOptions options, TimeProvider time, ILogger logger)
{
    private const string Basic = "Basic ";
    private const string CertificateItem = "kraftsharp.certificate";
    private const int MaxLoginsPerUser = 64;
    private const int MaxPendingPerAddress = 64;
    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(250);
    // Lazy, because loading OpenSSL costs a node without logins about 4 MB.
    private readonly Lazy<byte[]> _key = new(static () => RandomNumberGenerator.GetBytes(32));
    private readonly ConcurrentDictionary<string, Login> _logins = new();
    // Hashing a password takes milliseconds. One at a time keeps unauthenticated callers from using all cores.
    private readonly TaskFactory _checks = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly ConcurrentDictionary<IPAddress, int> _pending = new();

    /// <summary>True when the cluster's listeners authenticate their clients.</summary>
    public bool IsRequired { get; } = options.HasUsers;

    public NodeSecurity Security => security;

    public ConsoleSessions Sessions => LazyInitializer.EnsureInitialized(
        ref field, () => new(node.ClusterId, options.Tokens, SessionKeysOf, CurrentLogouts, time));

    public static IPAddress AddressOf(HttpContext http) => http.Connection.RemoteIpAddress switch
    {
        { IsIPv4MappedToIPv6: true } mapped => mapped.MapToIPv4(),
        var address => address ?? IPAddress.None,
    };

    /// <summary>True when a secret on this connection cannot be read from the network.</summary>
    public static bool IsPrivate(HttpContext http) => http.Request.IsHttps || IPAddress.IsLoopback(AddressOf(http));

    /// <summary>Returns the principal of a request, or null if it has no credentials of a user.</summary>
    /// <exception cref="AdminHttpException">The password is wrong, or was sent in clear text.</exception>
    public async ValueTask<string?> AuthenticateAsync(HttpContext http) =>
        await ByPasswordAsync(http) ?? CertificateOf(http)?.Principal;

    /// <inheritdoc cref="AuthenticateAsync"/>
    public async ValueTask<string?> ByPasswordAsync(HttpContext http)
    {
        string header = http.Request.Headers.Authorization.ToString();
        if (!IsRequired || !header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase))
        {
            return IsPrivate(http) && Sessions.Find(http)?.User is { } user ? $"User:{user}" : null;
        }

        RequirePrivate(http);
        string[] parts = Encoding.UTF8.GetString(ScramAlgorithm.Decode(header[Basic.Length..]) ?? []).Split(':', 2);
        string key = KeyOf(http, header);
        return Find(key) ?? await VerifyAsync(http, parts[0], parts is [_, var password] ? password : "", key);
    }

    public static TrustedCertificate? CertificateOf(HttpContext http) =>
        http.Features.Get<IConnectionItemsFeature>()?.Items.TryGetValue(CertificateItem, out object? known) == true
            ? (TrustedCertificate?)known
            : null;

    /// <summary>Checks a certificate during the handshake, while its intermediates are known.</summary>
    /// <param name="connection">The items of the connection, which keep the result.</param>
    public bool AcceptCertificate(
        IDictionary<object, object?> connection, X509Certificate2 certificate, X509Chain? chain) =>
        (connection[CertificateItem] = security.CheckCertificate(certificate, chain?.ChainPolicy.ExtraStore ?? []))
            is not null;

    /// <summary>Starts a session, sets its cookie and returns the principal.</summary>
    /// <exception cref="AdminHttpException">The password is wrong, or was sent in clear text.</exception>
    public async Task<string> LogInAsync(HttpContext http, string user, string password)
    {
        RequirePrivate(http);

        // Read before the check, so that a concurrent change of the password ends this session.
        string key = SessionKeysOf(http, user).FirstOrDefault("");
        string principal = await VerifyAsync(http, user, password, key: null);
        Sessions.Start(http, new SessionOwner(user), key);
        return principal;
    }

    public int CountOf(string user) =>
        Sessions.CountOf(user) + _logins.Values.Count(one => one.User == user && IsValid(one));

    /// <summary>Ends the sessions of a user. Deleting its SCRAM credentials is not enough, because a session that began
    /// with a PLAIN password would stay valid.</summary>
    public void EndAllOf(string user)
    {
        Sessions.EndAllOf(user);
        foreach (KeyValuePair<string, Login> login in _logins.Where(one => one.Value.User == user))
        {
            _logins.TryRemove(login);
        }
    }

    private static void RequirePrivate(HttpContext http)
    {
        if (!IsPrivate(http))
        {
            throw new AdminHttpException(403, 40301, "Passwords are accepted only over HTTPS or from loopback");
        }
    }

    private Logouts? CurrentLogouts() => node.Authorizer.IsCurrent ? new(node.Image.Mirrors) : null;

    // Each key that signs a cookie also contains a secret of the nodes. Without it, someone who has a cookie could
    // guess the password offline, and someone who has a copy of the metadata could forge a cookie.
    private IEnumerable<string> SessionKeysOf(HttpContext http, string user) =>
        security.SecretsOf(user, CertificateOf(http)) is { Length: > 0 } secrets
            ? options.Tokens.Where(static token => token.Value == AdminRole.Admin).Select(static token => token.Key)
                .DefaultIfEmpty(security.BrokerLogin?.Password ?? Convert.ToHexString(_key.Value))
                .Select(shared => $"{shared}\n{secrets}")
            : [];

    /// <summary>Checks a password, and remembers the login if it has a key.</summary>
    private async Task<string> VerifyAsync(HttpContext http, string user, string password, string? key)
    {
        (TrustedCertificate? certificate, bool isCurrent) = (CertificateOf(http), node.Authorizer.IsCurrent);
        IPAddress address = AddressOf(http);
        try
        {
            if (_pending.AddOrUpdate(address, 1, (_, count) => count + 1) > MaxPendingPerAddress)
            {
                throw new AdminHttpException(
                    429, 42901, $"Too many authentications from {address} are pending. Try again");
            }

            if (await _checks.StartNew(() => Find(key) ?? Verify(user, password, certificate, key)) is { } principal)
            {
                return principal;
            }

            AdminLogMessages.LoginFailed(logger, address);
            await Task.Delay(FailureDelay);
            throw !isCurrent ? new AdminHttpException(503, 50003, "This node has not loaded the users yet")
                : new AdminHttpException(401, 40101, security.AcceptsPasswords(certificate)
                    ? "Invalid username or password"
                    : "No listener of this node accepts a password alone. Use a client certificate or an admin token");
        }
        finally
        {
            _pending.AddOrUpdate(address, 0, (_, count) => count - 1);
            _pending.TryRemove(KeyValuePair.Create(address, 0));
        }
    }

    private string? Verify(string user, string password, TrustedCertificate? certificate, string? key)
    {
        // Read before the check, so that a concurrent change of the password ends this login.
        string secrets = security.SecretsOf(user, certificate);
        string? principal = security.CheckPassword(user, password, certificate);
        if (principal is null || key is null)
        {
            return principal;
        }

        foreach (KeyValuePair<string, Login> old in _logins.Where(one => !IsValid(one.Value)).Concat(_logins
            .Where(one => one.Value.User == user).OrderBy(one => one.Value.Start).SkipLast(MaxLoginsPerUser - 1)))
        {
            _logins.TryRemove(old);
        }

        _logins[key] = new Login(user, principal, certificate, secrets, time.GetTimestamp());
        return principal;
    }

    private string? Find(string? key) =>
        key is not null && _logins.TryGetValue(key, out Login? login) && IsValid(login) ? login.Principal : null;

    private bool IsValid(Login login) =>
        time.GetElapsedTime(login.Start).TotalMilliseconds < ConsoleSessions.LifetimeMs
        && login.Secrets == security.SecretsOf(login.User, login.Certificate);

    // Returns the key under which a verified login is cached. It is a keyed hash, so neither the table nor the time of
    // a lookup reveals a password. It includes the listeners that trust the client's certificate, so a login that
    // needed a certificate is not found without one.
    private string KeyOf(HttpContext http, string secret) => Convert.ToHexString(HMACSHA256.HashData(
        _key.Value, Encoding.UTF8.GetBytes($"{string.Join(',', CertificateOf(http)?.SaslListeners ?? [])} {secret}")));

    private sealed record Login(
        string User, string Principal, TrustedCertificate? Certificate, string Secrets, long Start);
}
