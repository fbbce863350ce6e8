using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Security;
using Microsoft.IdentityModel.JsonWebTokens;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>Validates bearer tokens: signed ones with a JWKS (KIP-768), or without a JWKS the unsigned ones of a test
/// setup. Thread-safe.</summary>
internal sealed class JwtValidator
{
    public const string Audience = "sasl.oauthbearer.expected.audience";
    public const string Issuer = "sasl.oauthbearer.expected.issuer";

    private const double MaxSeconds = 1e14;

    private readonly JwksCache? _keys;
    private readonly TimeProvider _time;
    private readonly IReadOnlyList<string> _audiences = [];
    private readonly string[] _requiredScopes = [];
    private readonly string _issuer = "";
    private readonly string _subjectClaim;
    private readonly string _scopeClaim = "scope";
    private readonly long _skewMs;

    /// <exception cref="NodeConfigException">A key is missing or invalid.</exception>
    public JwtValidator(ListenerConfig config, JaasEntry entry, JwksCache? keys, TimeProvider time)
    {
        (_keys, _time) = (keys, time);
        if (keys is null)
        {
            _subjectClaim = Option("PrincipalClaimName", "sub");
            _scopeClaim = Option("ScopeClaimName", _scopeClaim);
            _requiredScopes = Option("RequiredScope", "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
            config.Require(
                uint.TryParse(Option("AllowableClockSkewMs", "0"), CultureInfo.InvariantCulture, out uint ms),
                JaasEntries.Key, "unsecuredValidatorAllowableClockSkewMs must be a number, at least 0");
            _skewMs = ms;
            return;
        }

        (_audiences, _issuer) = (config.GetList(Audience), config.GetString(Issuer) ?? "");
        _subjectClaim = config.GetString("sasl.oauthbearer.sub.claim.name")!;
        _skewMs = config.GetLong("sasl.oauthbearer.clock.skew.seconds") * 1000;
        Require(_audiences.Count > 0, Audience, "sasl.oauthbearer.allow.unverified.audience");
        Require(_issuer.Length > 0, Issuer, "sasl.oauthbearer.allow.unverified.issuer");

        string Option(string name, string otherwise) =>
            entry.Options.GetValueOrDefault($"unsecuredValidator{name}", otherwise).Trim();

        void Require(bool isSet, string key, string waiver) =>
            config.Require(config.GetBool(waiver) || isSet, key, $"it must be set unless {waiver} is true");
    }

    /// <summary>Returns the login, or an error with the JSON status of RFC 7628. No error holds a part of the
    /// token.</summary>
    public async ValueTask<SaslResult> ValidateAsync(string text)
    {
        try
        {
            // Five parts would be an encrypted token, which can be compressed.
            if (text.Split('.', 4) is not [_, var payload, var signature])
            {
                return Invalid("is not a JWT of three parts");
            }

            JsonWebToken token = new(text);
            if (_keys is null ? token.Alg != "none" || signature.Length > 0 : !await _keys.VerifyAsync(token))
            {
                return Invalid(_keys is null ? "is signed, but no JWKS is set" : "is not signed by a key of the JWKS");
            }

            using var claims = JsonDocument.Parse(Base64Url.DecodeFromChars(payload));
            return Check(claims.RootElement);
        }
        catch (Exception error) when (
            error is ArgumentException or FormatException or JsonException or InvalidOperationException)
        {
            return Invalid("is malformed");
        }
    }

    private static SaslResult Invalid(string reason) =>
        SaslResult.Failed("{\"status\":\"invalid_token\"}", $"the token {reason}");

    private SaslResult Check(JsonElement claims)
    {
        (long? issuedAt, long? expiresAt, long now) = (TimeOf("iat"), TimeOf("exp"), _time.WallClockMs());
        string? subject = TextOf(_subjectClaim)?.Trim();
        if (expiresAt is null || (issuedAt is null && _keys is not null))
        {
            return Invalid("lacks the claim exp or iat");
        }

        if (string.IsNullOrEmpty(subject))
        {
            return Invalid($"lacks the claim {_subjectClaim}");
        }

        if (now - _skewMs >= expiresAt || expiresAt < issuedAt)
        {
            return Invalid("has expired");
        }

        // A token without the claim nbf (not before) is valid from its time of issue if it is unsigned. A signed token
        // then has no such limit.
        long? validFrom = TimeOf("nbf") ?? (_keys is null ? issuedAt : null);
        if (now + _skewMs < validFrom)
        {
            return Invalid("is not valid yet");
        }

        if (_issuer.Length > 0 && TextOf("iss") != _issuer)
        {
            return Invalid($"does not match {Issuer}");
        }

        if (_audiences.Count > 0 && !ListOf("aud").Intersect(_audiences).Any())
        {
            return Invalid($"does not match {Audience}");
        }

        if (!_requiredScopes.All(scope => ListOf(_scopeClaim).Contains(scope)))
        {
            return SaslResult.Failed(
                $"{{\"status\":\"insufficient_scope\", \"scope\":\"[{string.Join(", ", _requiredScopes)}]\"}}");
        }

        return new SaslResult([], $"User:{subject}", expiresAt);

        string? TextOf(string name) => claims.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

        long? TimeOf(string name) => claims.TryGetProperty(name, out JsonElement value)
            ? (long)(Math.Clamp(value.GetDouble(), 0, MaxSeconds) * 1000)
            : null;

        IEnumerable<string?> ListOf(string name) =>
            claims.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Array
                ? value.EnumerateArray().Select(item => item.GetString())
                : [TextOf(name)];
    }
}
