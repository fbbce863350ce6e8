using System.Security.Cryptography;
using KRaftSharp.Log.Remote.Layout;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Encodings;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math;

namespace KRaftSharp.Tiering.Keys;

/// <summary>RSA key pairs that protect data keys with OAEP and SHA3-512, as in Aiven's plugin.</summary>
/// <remarks>.NET has this padding only where the system has SHA-3, so it comes from BouncyCastle.</remarks>
internal sealed class RsaKeyRing : IKeyRing
{
    private const int DigestBits = 512;

    // The padding takes 130 bytes, and the data key 32.
    private const int MinKeyBits = 8 * (130 + 32);

    private readonly Dictionary<string, RsaPrivateCrtKeyParameters> _keys = new(StringComparer.Ordinal);

    /// <param name="activeId">The key pair for new segments; null to only read.</param>
    /// <exception cref="FormatException">A key pair is not usable. The text is for users.</exception>
    public RsaKeyRing(string? activeId, IReadOnlyDictionary<string, (string? PublicPem, string? PrivatePem)> pairs)
    {
        foreach ((string id, (string? publicPem, string? privatePem)) in pairs)
        {
            RSAParameters key = Import(id, privatePem, isPrivate: true);
            if (publicPem is not null && !Import(id, publicPem, isPrivate: false).Modulus.SequenceEqual(key.Modulus))
            {
                throw new FormatException($"The public key of the key pair '{id}' does not match its private key.");
            }

            _keys[id] = new RsaPrivateCrtKeyParameters(
                Number(key.Modulus), Number(key.Exponent), Number(key.D), Number(key.P), Number(key.Q), Number(key.DP),
                Number(key.DQ), Number(key.InverseQ));
            if (_keys[id].Modulus.BitLength < MinKeyBits)
            {
                throw new FormatException($"The key pair '{id}' is too short. Use RSA with 2048 bits or more.");
            }
        }

        ActiveId = activeId is null || _keys.ContainsKey(activeId)
            ? activeId
            : throw new FormatException($"The key pair '{activeId}' for new segments is not among the key pairs.");
    }

    public string? ActiveId { get; }

    public byte[] Wrap(byte[] dataKey)
    {
        RsaPrivateCrtKeyParameters key = _keys[ActiveId!];
        return Process(isEncrypting: true, new RsaKeyParameters(false, key.Modulus, key.PublicExponent), dataKey);
    }

    public byte[]? Unwrap(string id, byte[] wrapped)
    {
        try
        {
            return _keys.TryGetValue(id, out var key) ? Process(isEncrypting: false, key, wrapped) : null;
        }
        catch (Exception error) when (error is CryptoException or ArgumentException)
        {
            throw new InvalidDataException($"the key pair '{id}' does not decrypt its data key", error);
        }
    }

    private static byte[] Process(bool isEncrypting, RsaKeyParameters key, byte[] bytes)
    {
        OaepEncoding oaep = new(new RsaBlindedEngine(), new Sha3Digest(DigestBits), new Sha3Digest(DigestBits), null);
        oaep.Init(isEncrypting, key);
        return oaep.ProcessBlock(bytes, 0, bytes.Length);
    }

    private static RSAParameters Import(string id, string? pem, bool isPrivate)
    {
        try
        {
            using RSA rsa = RSA.Create();
            rsa.ImportFromPem(pem.AsSpan().TrimStart('\uFEFF'));
            return rsa.ExportParameters(isPrivate);
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException)
        {
            string kind = isPrivate ? "private" : "public";
            throw new FormatException($"The key pair '{id}' has no {kind} RSA key in PEM without a password.", error);
        }
    }

    private static BigInteger Number(byte[]? bigEndian) => new(1, bigEndian);
}
