using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>SASL/OAUTHBEARER (RFC 7628) with the extensions of KIP-342.</summary>
public sealed class OAuthBearerClient(
    Func<CancellationToken, ValueTask<(string Value, IReadOnlyDictionary<string, string>? Extensions)>> tokens)
    : ISaslClient
{
    private const char Separator = '\u0001';

    public string Mechanism => MechanismNames.OAuthBearer;

    public async ValueTask<byte[]> BeginAsync(CancellationToken cancellation)
    {
        (string token, IReadOnlyDictionary<string, string>? extensions) = await tokens(cancellation);
        StringBuilder message = new($"n,,{Separator}auth=Bearer {Checked(token)}{Separator}");
        foreach ((string name, string value) in extensions ?? new Dictionary<string, string>())
        {
            if (name is "auth" or "" || !name.All(char.IsAsciiLetter))
            {
                throw new SaslException($"'{name}' is not a valid name of a SASL extension");
            }

            message.Append(name).Append('=').Append(Checked(value)).Append(Separator);
        }

        return Encoding.UTF8.GetBytes(message.Append(Separator).ToString());
    }

    // The broker reports an error as JSON, and fails the exchange after this acknowledgement.
    public byte[]? Continue(ReadOnlySpan<byte> challenge) => challenge.IsEmpty ? null : [(byte)Separator];

    private static string Checked(string value) => value.Contains(Separator)
        ? throw new SaslException("a SASL/OAUTHBEARER value holds a control character")
        : value;
}
