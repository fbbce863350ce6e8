using System.Text;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Authentication;

/// <summary>SASL/OAUTHBEARER (RFC 7628, KIP-255). Only sasl.server.max.receive.size limits a token.</summary>
internal sealed class OAuthBearerServer(JwtValidator validator) : ISaslServer
{
    private SaslResult? _failure;

    public async ValueTask<SaslResult> EvaluateAsync(ReadOnlyMemory<byte> token)
    {
        if (_failure is not null)
        {
            return _failure;
        }

        if (Encoding.UTF8.GetString(token.Span).Split('\u0001') is not [var header, .. var pairs, "", ""]
            || header.Split(',') is not ["n", ("" or ['a', '=', _, ..]) and var id, ""]
            || !pairs.All(pair => pair.Split('=', 2) is [[_, ..] key, _] && key.All(char.IsAsciiLetter))
            || Array.FindAll(pairs, pair => pair.StartsWith("auth=", StringComparison.Ordinal)) is not [var auth]
            || auth.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var scheme, var jwt]
            || !scheme.Equals("auth=Bearer", StringComparison.OrdinalIgnoreCase))
        {
            throw new SaslException("the message is malformed");
        }

        SaslResult result = await validator.ValidateAsync(jwt);
        if (result.Error is { } status)
        {
            // The error goes out as a challenge first, which the client acknowledges.
            _failure = result;
            return new SaslResult(Encoding.UTF8.GetBytes(status));
        }

        return id.Length == 0 || $"User:{ScramServer.Unescape(id[2..])}" == result.Principal
            ? result
            : SaslResult.OtherAuthorizationId;
    }
}
