namespace KRaftSharp.Server.Admin.Http;

/// <summary>Keeps names in a path intact through routing.</summary>
/// <remarks>Kestrel's decoded path is lossy: <c>%2F</c> and <c>%252F</c> become the same text, and the names <c>.</c>
/// and <c>..</c> disappear. Routing therefore uses a path made from the raw request target.</remarks>
internal static class AdminPath
{
    /// <summary>Encodes a name as one segment of a link.</summary>
    public static string Escape(string name) => name switch
    {
        "." => "%2E",
        ".." => "%2E%2E",
        _ => Uri.EscapeDataString(name),
    };

    /// <summary>Returns the path of a request target with each segment escaped exactly once.</summary>
    public static string Normalize(string rawTarget)
    {
        // A target that came through a proxy starts with "scheme://host".
        IEnumerable<string> segments = rawTarget.Split('?', 2)[0].Split('/').Skip(rawTarget.StartsWith('/') ? 1 : 3);

        // Leave colons unescaped, because they are part of routes such as {id}:abort.
        return "/" + string.Join('/', segments.Select(segment => Escape(Uri.UnescapeDataString(segment))))
            .Replace("%3A", ":", StringComparison.Ordinal);
    }
}
