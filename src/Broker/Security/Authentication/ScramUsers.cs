using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>The credentials of one SCRAM mechanism in the current metadata: users and delegation tokens.
/// Thread-safe.</summary>
internal sealed class ScramUsers(ScramAlgorithm algorithm, Func<MetadataImage> image, string? tokenSecret) : IPasswords
{
    private static readonly ScramCredential Unknown = new(new byte[16], [], [], ScramAlgorithm.MinIterations);

    // Deriving a key takes milliseconds, and a client can ask for it before it has proved anything.
    private readonly ConditionalWeakTable<DelegationToken, ScramCredential> _ofTokens = [];

    public ScramAlgorithm Algorithm => algorithm;

    /// <summary>Returns the credential and the result of a successful login, or null.</summary>
    public (ScramCredential Credential, SaslResult Login)? Find(string name, bool isToken)
    {
        if (!isToken)
        {
            return image().Scram.Credentials.TryGetValue((algorithm.Number, name), out ScramCredential? credential)
                ? (credential, new SaslResult([], $"User:{name}"))
                : null;
        }

        // As in Kafka, an expired token gets a session that has already ended, and so no request is served.
        return !string.IsNullOrEmpty(tokenSecret) && image().DelegationTokens.Tokens.TryGetValue(name, out var token)
            ? (_ofTokens.GetValue(token, Derive), LoginOf(token))
            : null;
    }

    /// <summary>Checks a password. An unknown user costs a key derivation too.</summary>
    public bool Accepts(string user, string password)
    {
        ScramCredential credential = Find(user, isToken: false)?.Credential ?? Unknown;
        byte[] salted = algorithm.SaltPassword(password, credential.Salt, credential.Iterations);
        return CryptographicOperations.FixedTimeEquals(algorithm.StoredKey(salted), credential.StoredKey);
    }

    public byte[]? SecretOf(string user) => Find(user, isToken: false)?.Credential.StoredKey;

    private static SaslResult LoginOf(DelegationToken token) =>
        new([], token.Owner, token.ExpirationTimestampMs, IsToken: true) { TokenRequester = token.Requester };

    private ScramCredential Derive(DelegationToken token)
    {
        byte[] hmac = ScramAlgorithm.TokenHmac(tokenSecret!, token.TokenId);
        byte[] salt = algorithm.Sign(hmac, "salt")[..16];
        byte[] salted = algorithm.SaltPassword(Convert.ToBase64String(hmac), salt, ScramAlgorithm.MinIterations);
        return new(salt, algorithm.StoredKey(salted), algorithm.ServerKey(salted), ScramAlgorithm.MinIterations);
    }
}
