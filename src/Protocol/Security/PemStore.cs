using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Protocol.Security;

/// <summary>Reads certificates and keys in PEM, also keys with OpenSSL's older encryption (RFC 1421).</summary>
internal static partial class PemStore
{
    public const string NoPassword = "the key is encrypted, but ssl.key.password is not set";
    public const string Conversion = "convert it with openssl pkcs8 -topk8 -v2 aes256 -in OLD -out NEW";

    private const int SaltBytes = 8;

    public static X509Certificate2Collection Certificates(string text) =>
        [.. Blocks(text, "CERTIFICATE").Select(block => X509CertificateLoader.LoadCertificate(Bytes(block)))];

    /// <summary>Returns one function for each key in the text. A function reads its key, or throws the reason why it
    /// cannot.</summary>
    public static IEnumerable<Func<TlsIdentity>> Keys(string text, string? password)
    {
        X509Certificate2Collection certificates = Certificates(text);
        return Blocks(text, PrivateKey.Plain).Select<GroupCollection, Func<TlsIdentity>>(block => () =>
            new PrivateKey(block["label"].Value, block["cipher"].Success ? Decrypt(block, password) : Bytes(block))
                .Pair(certificates, password));
    }

    private static IEnumerable<GroupCollection> Blocks(string text, string kind) =>
        from match in Block().Matches(text.Replace("\\n", "\n", StringComparison.Ordinal))
        where match.Groups["label"].Value.EndsWith(kind, StringComparison.Ordinal)
        select match.Groups;

    private static byte[] Bytes(GroupCollection block) => Convert.FromBase64String(block["body"].Value);

    private static byte[] Decrypt(GroupCollection block, string? password)
    {
        using SymmetricAlgorithm cipher = CipherOf(block["cipher"].Value);
        byte[] secret = Encoding.UTF8.GetBytes(password ?? throw new CryptographicException(NoPassword));

        // The body starts with the initialization vector in hex. Its first bytes are also the salt.
        string body = block["body"].Value;
        int digits = cipher.BlockSize / 4;
        byte[] vector = Convert.FromHexString(body.AsSpan(0, Math.Min(digits, body.Length)));
        byte[] encrypted = Convert.FromBase64String(body[(2 * vector.Length)..]);
        byte[] seed = [.. secret, .. vector.Take(SaltBytes)];
        byte[] first = CryptographicOperations.HashData(HashAlgorithmName.MD5, seed);
        byte[] key = [.. first, .. CryptographicOperations.HashData(HashAlgorithmName.MD5, [.. first, .. seed])];
        try
        {
            cipher.Key = key[..(cipher.KeySize / 8)];
            byte[] plain = cipher.DecryptCbc(encrypted, vector);

            // One wrong password in 256 gives a valid padding, so also check that the result is an ASN.1 sequence.
            AsnDecoder.ReadSequence(plain, AsnEncodingRules.BER, out _, out _, out _);
            return plain;
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException)
        {
            throw new CryptographicException(JavaKeyStore.WrongKeyPassword, error);
        }
    }

#pragma warning disable CA5350, CA5351 // The file prescribes the cipher.
    private static SymmetricAlgorithm CipherOf(string name) => name.ToUpperInvariant() switch
    {
        "AES-128-CBC" => NewAes(128),
        "AES-192-CBC" => NewAes(192),
        "AES-256-CBC" => NewAes(256),
        "DES-EDE3-CBC" => TripleDES.Create(),
        "DES-CBC" => DES.Create(),
        _ => throw new CryptographicException($".NET cannot read a key that is encrypted with {name}; {Conversion}"),
    };
#pragma warning restore CA5350, CA5351

    private static Aes NewAes(int bits)
    {
        var aes = Aes.Create();
        aes.KeySize = bits;
        return aes;
    }

    // Line continuations in a properties file remove the line breaks that PemEncoding requires.
    [GeneratedRegex("""
        -----BEGIN\ (?<label>[A-Z0-9\ ]+)-----
        (\s* Proc-Type: \s* 4,ENCRYPTED \s* DEK-Info: \s* (?<cipher>[A-Za-z0-9-]{1,30}), )?
        (?<body>[A-Za-z0-9+/=\s]*) -----END
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Block();
}
