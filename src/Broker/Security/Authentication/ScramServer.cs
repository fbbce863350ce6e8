using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>SASL/SCRAM (RFC 5802) with delegation tokens (KIP-48).</summary>
internal sealed partial class ScramServer(ScramUsers users, string serverNonce) : ISaslServer
{
    private FirstRound? _first;

    public ValueTask<SaslResult> EvaluateAsync(ReadOnlyMemory<byte> token)
    {
        string text = token.Length <= ScramName.MaxMessageBytes && Utf8.IsValid(token.Span)
            ? Encoding.UTF8.GetString(token.Span)
            : throw Malformed();
        return new(_first is null ? Challenge(text) : Verify(_first, text));
    }

    /// <summary>Decodes a saslname.</summary>
    public static string Unescape(string name) =>
        name.Split('=').Skip(1).All(rest => rest is ['2', 'C', ..] or ['3', 'D', ..])
            ? name.Replace("=2C", ",").Replace("=3D", "=")
            : throw Malformed();

    private static SaslException Malformed() => new("the message is malformed");

    private SaslResult Challenge(string text)
    {
        GroupCollection parts = FirstMessage().Match(text) is { Success: true } match
            ? match.Groups
            : throw Malformed();
        (string id, string bare, string nonce) = (parts["id"].Value, parts["bare"].Value, parts["nonce"].Value);
        string user = Unescape(parts["name"].Value);
        bool isToken = parts["token"].Value.Equals("true", StringComparison.OrdinalIgnoreCase);
        var (credential, _) = users.Find(user, isToken) ?? throw new SaslException(
            isToken ? "the delegation token is unknown or expired" : "the user has no credential for this mechanism");
        if (id.Length > 0 && Unescape(id[2..]) != user)
        {
            return SaslResult.OtherAuthorizationId;
        }

        string challenge =
            $"r={nonce}{serverNonce},s={Convert.ToBase64String(credential.Salt)},i={credential.Iterations}";
        string binding = Convert.ToBase64String(Encoding.UTF8.GetBytes($"n,{id},"));
        _first = new FirstRound(user, isToken, binding, nonce + serverNonce, $"{bare},{challenge}");
        return new SaslResult(Encoding.UTF8.GetBytes(challenge));
    }

    private SaslResult Verify(FirstRound first, string text)
    {
        if (text.Split(',') is not [['c', '=', .. var binding], ['r', '=', .. var nonce], .., ['p', '=', .. var base64]]
            || base64.Any(char.IsWhiteSpace) || ScramAlgorithm.Decode(base64) is not { } proof)
        {
            throw Malformed();
        }

        // Clients that send an authorization id often leave it out of the binding, and Kafka accepts that.
        if (nonce != first.Nonce || (binding != first.Binding && binding != "biws"))
        {
            throw new SaslException("the nonce or channel binding is wrong; librdkafka needs version 2.6.1 or later");
        }

        if (proof.Length != users.Algorithm.HashBytes)
        {
            throw new InvalidDataException("the SCRAM proof has the wrong length");
        }

        // The credential can have been changed or removed since the first message.
        string signed = $"{first.Messages},{text[..text.LastIndexOf(',')]}";
        if (users.Find(first.User, first.IsToken) is not var (credential, login)
            || !users.Algorithm.Verify(credential.StoredKey, signed, proof))
        {
            throw new SaslException($"the password of {first.User} is wrong");
        }

        string signature = Convert.ToBase64String(users.Algorithm.Sign(credential.ServerKey, signed));
        return login with
        {
            Token = Encoding.UTF8.GetBytes($"v={signature}"),
            ScramLogin = new(first.User, first.IsToken),
            IsRevoked = () => users.Find(first.User, first.IsToken) is null,
        };
    }

    // Names may be any UTF-8 text. Extensions are ASCII, as in Kafka.
    [GeneratedRegex("""
        \An,(?<id>a=[^,\0]+)?, (?<bare> (m=[\x01-\x7F-[,]]+,)? n=(?<name>[^,\0]+), r=(?<nonce>[!-~-[,]]+)
        (?> ,tokenauth=(?<token>[\x01-\x7F-[,]]+) | ,[A-Za-z]+=[\x01-\x7F-[,]]+ )* )\z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex FirstMessage();

    private sealed record FirstRound(string User, bool IsToken, string Binding, string Nonce, string Messages);
}
