using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace KRaftSharp.Protocol.Security;

/// <summary>The token in a response of a token endpoint (RFC 6749, 5.1).</summary>
internal sealed class IssuedToken(string value, double? lifetimeSeconds)
{
    public string Value => value;

    /// <summary>The remaining time; null if neither the response nor the token has it.</summary>
    public double? LifetimeSeconds => lifetimeSeconds;

    /// <summary>Returns null if the response has no token.</summary>
    public static IssuedToken? Read(Dictionary<string, string> response, DateTimeOffset now)
    {
        if ((response.GetValueOrDefault("access_token") ?? response.GetValueOrDefault("id_token")) is not { } token)
        {
            return null;
        }

        // Take the shorter of the two lifetimes, but prefer one that is positive. An exp claim in the past can mean
        // that this machine's clock is ahead, so expires_in then overrides it.
        double? stated = NumberOf(response, "expires_in");
        double? claimed = NumberOf(ClaimsOf(token), "exp") - now.ToUnixTimeSeconds();
        double? seconds = new[] { stated, claimed }.Where(one => one > 0).Min() ?? stated ?? claimed;
        return new IssuedToken(token, seconds is { } known ? Math.Clamp(known, 0, int.MaxValue) : null);
    }

    private static Dictionary<string, string> ClaimsOf(string token)
    {
        try
        {
            return token.Split('.', 4) is [_, var payload, _]
                ? ProviderJson.MembersOf(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(payload)))
                : [];
        }
        catch (FormatException)
        {
            return [];
        }
    }

    private static double? NumberOf(Dictionary<string, string> members, string name) =>
        double.TryParse(members.GetValueOrDefault(name), CultureInfo.InvariantCulture, out double number)
        && double.IsFinite(number)
            ? number
            : null;
}
