using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace KRaftSharp.Protocol.Security;

/// <summary>Creates the JWT with which a client proves its identity to a token endpoint (RFC 7523, KIP-1139). Files are
/// read for each assertion, so they can be replaced. Thread-safe.</summary>
internal sealed class OAuthAssertion(Func<string, string?> config)
{
    private readonly string? _keyFile = config("sasl.oauthbearer.assertion.private.key.file");
    private readonly string? _passphrase = config("sasl.oauthbearer.assertion.private.key.passphrase");
    private readonly string? _templateFile = config("sasl.oauthbearer.assertion.template.file");
    private readonly string _algorithm = config("sasl.oauthbearer.assertion.algorithm")?.ToUpperInvariant() ?? "RS256";
    private readonly long _validSeconds =
        (long)OAuthHttp.Number(config, "sasl.oauthbearer.assertion.claim.exp.seconds", 300);
    private readonly long _earlySeconds =
        (long)OAuthHttp.Number(config, "sasl.oauthbearer.assertion.claim.nbf.seconds", 60);
    private readonly bool _hasId =
        bool.TryParse(config("sasl.oauthbearer.assertion.claim.jti.include"), out bool isSet) && isSet;
    private readonly (string Name, string? Value)[] _claims =
    [
        ("iss", config("sasl.oauthbearer.assertion.claim.iss")),
        ("sub", config("sasl.oauthbearer.assertion.claim.sub")),
        ("aud", config("sasl.oauthbearer.assertion.claim.aud")),
    ];

    /// <summary>Returns the source of assertions, or null if the config describes none (KIP-1258).</summary>
    public static Func<DateTimeOffset, string>? From(Func<string, string?> config, bool isRequired) =>
        config("sasl.oauthbearer.assertion.file") switch
        {
            { } file => _ => KeyStores.ReadText(file),
            null when isRequired || config("sasl.oauthbearer.assertion.claim.iss") is not null =>
                new OAuthAssertion(config).Create,
            null => null,
        };

    private static string Encode(JsonObject json) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.ToJsonString()));

    private string Create(DateTimeOffset now)
    {
        try
        {
            JsonNode? template = _templateFile is null ? null : JsonNode.Parse(KeyStores.ReadText(_templateFile));
            JsonObject header = template?["header"]?.AsObject() ?? [];
            JsonObject payload = template?["payload"]?.AsObject() ?? [];
            foreach ((string name, string? value) in _claims.Where(claim => claim.Value is not null))
            {
                payload.TryAdd(name, value);
            }

            long seconds = now.ToUnixTimeSeconds();
            header["alg"] = _algorithm;
            header["typ"] = "JWT";
            payload["iat"] = seconds;
            payload["exp"] = seconds + _validSeconds;
            payload["nbf"] = seconds - _earlySeconds;
            if (_hasId)
            {
                payload["jti"] = RandomNumberGenerator.GetHexString(32);
            }

            string content = $"{Encode(header)}.{Encode(payload)}";
            return $"{content}.{Base64Url.EncodeToString(Sign(Encoding.UTF8.GetBytes(content)))}";
        }
        catch (Exception error) when (
            error is JsonException or InvalidOperationException or CryptographicException or ArgumentException)
        {
            throw new SecurityConfigException(
                $"the key or template of sasl.oauthbearer.assertion.* is invalid: {error.Message}", error);
        }
    }

    private byte[] Sign(byte[] content)
    {
        string pem = KeyStores.ReadText(
            _keyFile ?? throw new SecurityConfigException("sasl.oauthbearer.assertion.private.key.file is not set"));
        using AsymmetricAlgorithm key = _algorithm switch
        {
            "RS256" => RSA.Create(),
            "ES256" => ECDsa.Create(),
            _ => throw new SecurityConfigException("sasl.oauthbearer.assertion.algorithm must be RS256 or ES256"),
        };
        if (_passphrase is null)
        {
            key.ImportFromPem(pem);
        }
        else
        {
            key.ImportFromEncryptedPem(pem, _passphrase);
        }

        return key is RSA rsa
            ? rsa.SignData(content, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).SignData(content, HashAlgorithmName.SHA256);
    }
}
