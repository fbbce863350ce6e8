using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Broker.Security.Principals;

/// <summary>Maps the names of certificates (KIP-371) and of Kerberos principals to user names.</summary>
internal sealed partial class NameRules(List<Func<string, string?>> rules)
{
    /// <summary>Parses ssl.principal.mapping.rules.</summary>
    /// <exception cref="SecurityConfigException">A rule is malformed.</exception>
    public static NameRules ForCertificates(string text) => Parse(
        text, CertificateRule(), "RULE:pattern/replacement/[L|U]", static name => name, static rule =>
        {
            Regex whole = Compile(rule["from"].Value).Whole;
            Func<string, string> replace = Replacer(rule, count: -1);
            return name => whole.IsMatch(name) ? replace(name) : null;
        });

    /// <summary>Parses sasl.kerberos.principal.to.local.rules.</summary>
    /// <exception cref="SecurityConfigException">A rule is malformed.</exception>
    public static NameRules ForKerberos(string text, string? defaultRealm) => Parse(
        text, KerberosRule(), "RULE:[n:format](pattern)s/from/to/[g][/L|/U]",
        name => Components(name) is [var realm, var first, ..] && realm == defaultRealm ? first : null,
        static rule =>
        {
            Regex whole = Compile(rule["match"].Success ? rule["match"].Value : "(?s).*").Whole;
            Func<string, string> replace = Replacer(rule, rule["all"].Success ? -1 : 1);
            (int count, string format) = (rule["count"].Value[0] - '0', rule["format"].Value);
            return name =>
            {
                string[] parts = Components(name);
                string formatted =
                    Parameter().Replace(format, at => parts.ElementAtOrDefault(at.Value[1] - '0') ?? "/");
                string? user = parts.Length == count + 1 && whole.IsMatch(formatted) ? replace(formatted) : null;
                return user.AsSpan().ContainsAny('/', '@') ? "" : user;
            };
        });

    /// <summary>Returns the result of the first rule that matches. Null if none does, or the result is not a
    /// name.</summary>
    public string? Map(string name)
    {
        try
        {
            string? user = rules.Select(rule => rule(name)).FirstOrDefault(result => result is not null);
            return user is "" ? null : user;
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private static NameRules Parse(
        string text, Regex grammar, string form, Func<string, string?> byDefault,
        Func<GroupCollection, Func<string, string?>> create)
    {
        MatchCollection found = grammar.Matches(text);
        int parsed = found.Sum(match => match.Length);
        return found.Count > 0 && parsed == text.Length
            ? new NameRules([.. found.Select(one => one.Groups["default"].Success ? byDefault : create(one.Groups))])
            : throw new SecurityConfigException($"'{text[parsed..]}' is neither DEFAULT nor {form}");
    }

    // The realm comes first, because it is $0 in a rule.
    private static string[] Components(string name) =>
        name.Split('@') is [var local, var realm] && !name.Contains('\\') ? [realm, .. local.Split('/')] : [];

    private static Func<string, string> Replacer(GroupCollection rule, int count)
    {
        JavaPattern from = Compile(rule["from"].Value);
        string to = Guarded(rule["to"].Value, from.Substitution);
        string letterCase = rule["case"].Value;

        // Java changes the case of these letters, and .NET does not.
        return name => (letterCase, from.Anywhere.Replace(name, to, count)) switch
        {
            ("L", var result) => result.Replace("\u0130", "i\u0307").ToLowerInvariant(),
            ("U", var result) => result.Replace("\u00DF", "SS").Replace('\u0131', 'I').ToUpperInvariant(),
            (_, var result) => result,
        };
    }

    private static JavaPattern Compile(string pattern) =>
        Guarded(pattern, static text => new JavaPattern(text, TimeSpan.FromSeconds(2)));

    private static T Guarded<T>(string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (ArgumentException error)
        {
            throw new SecurityConfigException($"{error.Message} in '{text}'", error);
        }
    }

    [GeneratedRegex("""
        \G[\s,]* ( (?<default>DEFAULT) | RULE:(?<from>(\\.|[^\\/])*)/(?<to>(\\.|[^\\/])*)/(?<case>[LU])? ) \s*(,|\z)
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex CertificateRule();

    [GeneratedRegex("""
        \G[\s,]* ( (?<default>DEFAULT) | RULE:\[(?<count>[0-9]):(?<format>[^\]]*)\] (\((?<match>[^)]*)\))?
        (s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)? /?(?<case>[LU])? ) \s*(,|\z)
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex KerberosRule();

    [GeneratedRegex(@"\$[0-9]")]
    private static partial Regex Parameter();
}
