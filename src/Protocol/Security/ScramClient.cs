using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>SASL/SCRAM (RFC 5802, RFC 7677) without channel binding.</summary>
/// <param name="isToken">True if the user is the id of a delegation token (KIP-48).</param>
public sealed class ScramClient(
    ScramAlgorithm algorithm, string user, string password, bool isToken = false, string? nonce = null) : ISaslClient
{
    // Limits the work that a broker can demand.
    private const int MaxIterations = 10_000_000;

    private readonly string _nonce = nonce ?? ScramAlgorithm.NewNonce();
    private byte[]? _serverSignature;

    public string Mechanism => algorithm.Name;

    private string FirstBare =>
        $"n={ScramName.Escape(user)},r={_nonce}{(isToken ? ",tokenauth=true" : "")}";

    public ValueTask<byte[]> BeginAsync(CancellationToken cancellation) =>
        new(Encoding.UTF8.GetBytes("n,," + FirstBare));

    public byte[]? Continue(ReadOnlySpan<byte> challenge)
    {
        string text = Encoding.UTF8.GetString(challenge);
        if (text is ['e', '=', .. var error])
        {
            throw new SaslException($"SCRAM: {error}");
        }

        if (_serverSignature is null)
        {
            return Prove(text);
        }

        return text.Split(',')[0] is ['v', '=', .. var signature]
            && CryptographicOperations.FixedTimeEquals(ScramAlgorithm.Decode(signature), _serverSignature)
            ? null
            : throw new SaslException("the broker does not know the password");
    }

    private byte[] Prove(string serverFirst)
    {
        string[] parts = serverFirst.Split(',');
        if (parts is not [['r', '=', .. var fullNonce], ['s', '=', .. var saltText], ['i', '=', .. var count], ..]
            || !int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out int iterations)
            || ScramAlgorithm.Decode(saltText) is not { Length: > 0 } salt)
        {
            throw new SaslException("the broker's first SCRAM message is malformed");
        }

        if (!fullNonce.StartsWith(_nonce, StringComparison.Ordinal) || fullNonce.Length == _nonce.Length)
        {
            throw new SaslException("the broker's SCRAM nonce does not extend the client's");
        }

        if (iterations is < ScramAlgorithm.MinIterations or > MaxIterations)
        {
            throw new SaslException($"the broker asks for {iterations} SCRAM iterations");
        }

        string finalBare = $"c=biws,r={fullNonce}"; // biws is "n,," in Base64
        string signed = $"{FirstBare},{serverFirst},{finalBare}";
        byte[] salted = algorithm.SaltPassword(password, salt, iterations);
        _serverSignature = algorithm.Sign(algorithm.ServerKey(salted), signed);
        return Encoding.UTF8.GetBytes($"{finalBare},p={Convert.ToBase64String(algorithm.Prove(salted, signed))}");
    }
}
