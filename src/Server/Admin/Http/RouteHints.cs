using KRaftSharp.Server.Admin.Fields;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Finds the routes that a request with an unknown path or method may have meant.</summary>
internal static class RouteHints
{
    private const int MaxSegments = 16;

    /// <summary>Returns a question with a space before it, or an empty text if no route is similar.</summary>
    /// <param name="routes">An argument in a path is * or a name in braces.</param>
    public static string Question(string method, string path, IEnumerable<(string Method, string Path)> routes)
    {
        FieldName[] asked = Array.ConvertAll(SegmentsOf(path), segment => new FieldName(segment));
        IEnumerable<string>? best = (
            from route in routes
            let score = Score(asked, SegmentsOf(route.Path))
            where score > 0
            group $"{route.Method} {route.Path}" by score + (route.Method == method ? 3 : 0)).MaxBy(same => same.Key);
        return best is null ? "" : $" Did you mean {string.Join(" or ", best.Take(3))}?";
    }

    // Splits a path, and drops a prefix such as /api/v1 or /v3/clusters/ID. Callers most often guess that part, so it
    // does not count in the comparison.
    private static string[] SegmentsOf(string path)
    {
        string[] segments = [.. path.Split(['/', ':'], MaxSegments, StringSplitOptions.RemoveEmptyEntries)
            .SkipWhile(segment => segment is "api" or "kafka" or ['v', >= '0' and <= '9'])];
        return segments is ["clusters", _, _, ..] ? segments[2..] : segments;
    }

    /// <summary>Counts the segments that fit against those that do not. An argument fits any text, so it counts less.
    /// </summary>
    private static int Score(FieldName[] asked, string[] route)
    {
        int arguments = route.Take(asked.Length).Count(IsArgument);
        int words = asked.Zip(route).Sum(pair => pair switch
        {
            var (given, word) when given.Text == word => 7,
            var (given, word) when word != "-" && !IsArgument(word) && given.MayMean(new FieldName(word)) => 6,
            _ => 0,
        });
        return words == 0 ? 0 : words + (3 * arguments) - (2 * Math.Max(asked.Length, route.Length));
    }

    private static bool IsArgument(string segment) => segment[0] is '{' or '*';
}
