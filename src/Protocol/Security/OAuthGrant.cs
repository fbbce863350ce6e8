using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>Builds token requests: client credentials with a secret (KIP-768) or an assertion (KIP-1258), or the
/// jwt-bearer grant (KIP-1139). Thread-safe.</summary>
internal sealed class OAuthGrant
{
    private const string IdKey = "sasl.oauthbearer.client.credentials.client.id";
    private const string SecretKey = "sasl.oauthbearer.client.credentials.client.secret";
    private const string EncodeKey = "sasl.oauthbearer.header.urlencode";

    private readonly Dictionary<string, string?> _form = [];
    private readonly Func<DateTimeOffset, string>? _assertions;
    private readonly AuthenticationHeaderValue? _authorization;
    private readonly bool _isJwtBearer;

    public OAuthGrant(Func<string, string?> config, IReadOnlyDictionary<string, string> options)
    {
        _isJwtBearer = config("sasl.oauthbearer.jwt.retriever.class")?.Split('.') is [.., "JwtBearerJwtRetriever"];
        _assertions = OAuthAssertion.From(config, _isJwtBearer);
        _assertions?.Invoke(DateTimeOffset.UnixEpoch); // reports an invalid file before the first connection
        _form["grant_type"] = _isJwtBearer ? "urn:ietf:params:oauth:grant-type:jwt-bearer" : "client_credentials";
        _form["scope"] = config("sasl.oauthbearer.scope") ?? options.GetValueOrDefault("scope");
        if (_isJwtBearer)
        {
            return;
        }

        string? id = config(IdKey) ?? options.GetValueOrDefault("clientId");
        if (_assertions is not null)
        {
            _form["client_id"] = id;
            _form["client_assertion_type"] = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
            return;
        }

        string? secret = config(SecretKey) ?? options.GetValueOrDefault("clientSecret");
        if (id is null || secret is null)
        {
            throw new SecurityConfigException(
                $"{OAuthTokenSource.UrlKey} needs {IdKey} and the matching client.secret, or an assertion");
        }

        // RFC 6749, 2.3.1 requires the id and the secret to be URL-encoded. But many providers do not decode them, so
        // the encoding is off by default.
        bool encodes = bool.TryParse(config(EncodeKey) ?? "false", out bool isSet)
            ? isSet
            : throw new SecurityConfigException($"{EncodeKey} must be true or false");
        string encoded = WebUtility.UrlEncode(secret);
        string login = Convert.ToBase64String(
            Encoding.UTF8.GetBytes(encodes ? $"{WebUtility.UrlEncode(id)}:{encoded}" : $"{id}:{secret}"));
        (_authorization, Secrets) = (new AuthenticationHeaderValue("Basic", login), new[] { login, encoded, secret });
    }

    /// <summary>The client secret, in each form in which a provider could repeat it.</summary>
    public string[] Secrets { get; } = [];

    /// <exception cref="SecurityConfigException">A file of the assertion cannot be read.</exception>
    public HttpRequestMessage NewRequest(Uri endpoint, DateTimeOffset now) => new(HttpMethod.Post, endpoint)
    {
        Headers = { Authorization = _authorization, Accept = { new("application/json") } },
        Content = new FormUrlEncodedContent(
            from one in _form.Append(new(_isJwtBearer ? "assertion" : "client_assertion", _assertions?.Invoke(now)))
            where !string.IsNullOrEmpty(one.Value)
            select new KeyValuePair<string, string>(one.Key, one.Value!)),
    };
}
