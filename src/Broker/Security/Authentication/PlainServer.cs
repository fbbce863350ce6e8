using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>SASL/PLAIN (RFC 4616) for the user_NAME options of a JAAS entry. Thread-safe.</summary>
internal sealed class PlainServer(JaasEntry entry) : ISaslServer, IPasswords
{
    private const string Prefix = "user_";

    public IEnumerable<string> Users => entry.Options.Keys
        .Where(key => key.StartsWith(Prefix, StringComparison.Ordinal)).Select(key => key[Prefix.Length..]);

    // Comparing hashes takes the same time for every user and password length.
    public bool Accepts(string user, string password) =>
        entry.Options.TryGetValue(Prefix + user, out string? expected) & password.Length > 0
        & CryptographicOperations.FixedTimeEquals(Hash(expected ?? ""), Hash(password));

    public byte[]? SecretOf(string user) =>
        entry.Options.TryGetValue(Prefix + user, out string? password) ? Hash(password) : null;

    public ValueTask<SaslResult> EvaluateAsync(ReadOnlyMemory<byte> token) =>
        new(Encoding.UTF8.GetString(token.Span).Split('\0', 4) switch
        {
            [_, "", _] => SaslResult.Failed("Authentication failed: username not specified"),
            [_, _, ""] => SaslResult.Failed("Authentication failed: password not specified"),
            [_, var user, var password] when !Accepts(user, password) =>
                SaslResult.Failed("Authentication failed: Invalid username or password"),
            [var id, var user, _] =>
                id.Length == 0 || id == user ? new SaslResult([], $"User:{user}") : SaslResult.OtherAuthorizationId,
            var parts => SaslResult.Failed($"Invalid SASL/PLAIN response: expected 3 tokens, got {parts.Length}"),
        });

    private static byte[] Hash(string password) => SHA256.HashData(Encoding.UTF8.GetBytes(password));
}
