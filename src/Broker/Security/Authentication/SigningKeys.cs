using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>The keys of one JSON Web Key Set that can verify signatures. Immutable.</summary>
internal sealed class SigningKeys
{
    private const string Edwards = "OKP";

    private static readonly JsonWebTokenHandler Handler = new() { MaximumTokenSizeInBytes = int.MaxValue };

    private readonly Key[] _keys;

    private SigningKeys(Key[] keys) => _keys = keys;

    public static SigningKeys None { get; } = new([]);

    /// <summary>Skips the keys that are unknown or incomplete (RFC 7517, 5). Returns null if none is left.</summary>
    public static SigningKeys? Parse(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            Key[] keys = [.. document.RootElement.GetProperty("keys").EnumerateArray().Select(Read).OfType<Key>()];
            return keys.Length > 0 ? new SigningKeys(keys) : null;
        }
        catch (Exception error) when (
            error is JsonException or InvalidOperationException or KeyNotFoundException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>True if a token has an asymmetric algorithm, and no header that requires an extension.</summary>
    public static bool CanVerify(JsonWebToken token) =>
        KeyTypeOf(token.Alg) is not null && !token.TryGetHeaderValue("crit", out object _);

    /// <summary>Checks only the signature. JwtValidator checks the claims, with the node's clock.</summary>
    public async ValueTask<bool> VerifyAsync(JsonWebToken token)
    {
        string? type = KeyTypeOf(token.Alg);
        Key[] keys = Array.FindAll(
            _keys, key => key.Json.Kty == type && (string.IsNullOrEmpty(token.Kid) || key.Json.Kid == token.Kid));

        // As in Kafka, the algorithm that a key declares is used only to choose among several matching keys. A single
        // matching key is tried whatever it declares.
        keys = keys.Length > 1
            ? Array.FindAll(keys, key => string.IsNullOrEmpty(key.Json.Alg) || key.Json.Alg == token.Alg)
            : keys;
        if (type == Edwards)
        {
            byte[] content = Encoding.UTF8.GetBytes($"{token.EncodedHeader}.{token.EncodedPayload}");
            byte[] signature = Base64Url.DecodeFromChars(token.EncodedSignature);
            return Array.Exists(keys, key => VerifiesEdDsa(key.Point, content, signature));
        }

        TokenValidationParameters signatureOnly = new()
        {
            IssuerSigningKeys = [.. keys.Select(key => key.Json)],
            ValidateAudience = false,
            ValidateIssuer = false,
            ValidateLifetime = false,
        };
        return keys.Length > 0 && (await Handler.ValidateTokenAsync(token, signatureOnly)).IsValid;
    }

    private static string? KeyTypeOf(string algorithm) => algorithm switch
    {
        "RS256" or "RS384" or "RS512" or "PS256" or "PS384" or "PS512" => "RSA",
        "ES256" or "ES384" or "ES512" => "EC",
        "EdDSA" => Edwards,
        _ => null,
    };

    private static Key? Read(JsonElement element)
    {
        try
        {
            JsonWebKey key = new(element.GetRawText());
            if (key.Use is not (null or "" or "sig"))
            {
                return null;
            }

            if (key is { Kty: Edwards, X: { } text })
            {
                byte[] point = Base64Url.DecodeFromChars(text);
                return IsEdDsaKey(key.Crv, point) ? new Key(key, point) : null;
            }

            return key.Kty is "RSA" or "EC" && new JsonWebKeySet { Keys = { key } }.GetSigningKeys().Count > 0
                ? new Key(key, [])
                : null;
        }
        catch (Exception error) when (
            error is ArgumentException or FormatException or InvalidOperationException or CryptographicException)
        {
            return null;
        }
    }

    private static bool IsEdDsaKey(string curve, byte[] point) => curve switch
    {
        "Ed25519" => point.Length == Ed25519.PublicKeySize && Ed25519.ValidatePublicKeyFull(point, 0),
        "Ed448" => point.Length == Ed448.PublicKeySize && Ed448.ValidatePublicKeyFull(point, 0),
        _ => false,
    };

    private static bool VerifiesEdDsa(byte[] point, byte[] content, byte[] signature) =>
        signature.Length == 2 * point.Length && (point.Length == Ed25519.PublicKeySize
            ? Ed25519.Verify(signature, 0, point, 0, content, 0, content.Length)
            : Ed448.Verify(signature, 0, point, 0, [], content, 0, content.Length));

    /// <param name="Point">The public key of EdDSA. Empty for other keys.</param>
    private sealed record Key(JsonWebKey Json, byte[] Point);
}
