using System.Text.RegularExpressions;

namespace KRaftSharp.Protocol.Security;

/// <summary>The cause of a failed request to an identity provider.</summary>
/// <param name="Text">One line, without secrets.</param>
/// <param name="IsFinal">True if the same request would fail again.</param>
public sealed partial record ProviderError(string Text, bool IsFinal = false)
{
    private const int MaxQuotedLength = 600;

    // A shorter secret is not hidden. It could be a common word, and the gaps in the message would reveal it.
    private const int MinHiddenLength = 8;

    public static ProviderError Of(Exception error) =>
        new(error.Message, IsFinal: !ErrorJudge.CanPass(error, HttpService.OAuth));

    /// <summary>Hides the JSON Web Tokens in a text.</summary>
    public static string WithoutTokens(string text) => Jwt().Replace(text, "[hidden]");

    /// <summary>Describes a response with an error status.</summary>
    /// <param name="secrets">Texts of the request that the provider could repeat.</param>
    internal static ProviderError OfStatus(int status, string body, IEnumerable<string> secrets) =>
        new($"HTTP status {status}{Quote(TextIn(ProviderJson.MembersOf(body)) ?? body, secrets)}",
            IsFinal: !ErrorJudge.CanPass(status, HttpService.OAuth));

    /// <summary>Describes a successful response that has no token. Only its error fields are quoted, because the other
    /// members can be secret.</summary>
    internal static ProviderError OfMissingToken(Dictionary<string, string> members, IEnumerable<string> secrets) =>
        new($"the response has no access_token or id_token{Quote(TextIn(members) ?? "", secrets)}",
            members.GetValueOrDefault("error") is "invalid_request" or "invalid_client" or "invalid_grant"
                or "invalid_scope" or "unauthorized_client" or "unsupported_grant_type");

    // RFC 6749, 5.2 defines the first pair of names. Okta uses the second.
    private static string? TextIn(Dictionary<string, string> members)
    {
        string[] names = ["error", "error_description", "errorCode", "errorSummary"];
        string text = string.Join(": ", names.Where(members.ContainsKey).Select(name => members[name]));
        return text.Length > 0 ? text : null;
    }

    private static string Quote(string text, IEnumerable<string> secrets)
    {
        foreach (string secret in secrets.Where(one => one.Length >= MinHiddenLength))
        {
            text = text.Replace(secret, "[hidden]", StringComparison.Ordinal);
        }

        text = Invisible().Replace(WithoutTokens(text), " ").Trim();
        return text.Length switch
        {
            0 => "",
            <= MaxQuotedLength => $" ({text})",
            _ => $" ({text[..MaxQuotedLength]}...)",
        };
    }

    [GeneratedRegex(@"eyJ[\w.-]{16,}")]
    private static partial Regex Jwt();

    [GeneratedRegex(@"[\s\p{C}]+")]
    private static partial Regex Invisible();
}
