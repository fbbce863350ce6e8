using KRaftSharp.Protocol.Security;

namespace KRaftSharp.Mirror.Connections;

/// <summary>Finds the paths in client properties, also those inside <c>sasl.jaas.config</c>.</summary>
internal static class LoginPaths
{
    public const string JaasKey = "sasl.jaas.config";
    public const string AuthorityKey = "ssl.ca.location";

    /// <summary>Returns the properties with other paths.</summary>
    /// <param name="replace">Receives a key and its path.</param>
    public static Dictionary<string, string> Replace(
        IReadOnlyDictionary<string, string> properties, Func<string, string, string> replace) =>
        properties.ToDictionary(one => one.Key, one => one.Key switch
        {
            JaasKey => InJaas(one.Value, replace),
            OAuthTokenSource.UrlKey => InUrl(one.Value, replace),
            _ => InValue(one.Key, one.Value, replace),
        });

    public static bool IsKeyTab(string key) => key is "keyTab" or "sasl.kerberos.keytab";

    /// <summary>Returns no options for a text that is no JAAS entry. The client reports that error.</summary>
    public static JaasEntry EntryOf(string text)
    {
        try
        {
            return JaasConfig.Parse(text);
        }
        catch (SecurityConfigException)
        {
            return new JaasEntry("", new Dictionary<string, string>());
        }
    }

    private static bool NamesFile(string key) => IsKeyTab(key) || key == "ticketCache"
        || (key.Split('.') is ["ssl" or "sasl", .., "location" or "file"]);

    // These values of librdkafka select the authorities of the system.
    private static bool NamesSystem(string key, string path) =>
        key == AuthorityKey && path.TrimEnd('/') is "" or "probe" or "/etc/ssl/certs";

    private static string InValue(string key, string value, Func<string, string, string> replace) =>
        NamesFile(key) && value.Trim() is { Length: > 0 } path && !NamesSystem(key, path) ? replace(key, path) : value;

    private static string InUrl(string text, Func<string, string, string> replace)
    {
        try
        {
            Uri url = OAuthHttp.UrlOf(_ => text.Trim(), OAuthTokenSource.UrlKey);
            return url.IsFile ? "file://" + replace(OAuthTokenSource.UrlKey, url.LocalPath) : text;
        }
        catch (SecurityConfigException)
        {
            return text;
        }
    }

    private static string InJaas(string text, Func<string, string, string> replace)
    {
        JaasEntry entry = EntryOf(text.Trim());
        IEnumerable<string> options =
            entry.Options.Select(one => $"{Quote(one.Key)}={Quote(InValue(one.Key, one.Value, replace))}");
        return entry.Options.Keys.Any(NamesFile)
            ? $"{Quote(entry.Module)} required {string.Join(' ', options)};"
            : text;
    }

    private static string Quote(string text) => $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
}
