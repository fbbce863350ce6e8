using System.IO.Compression;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>The sample of real flights: <c>origin, tab, json</c>, a line each.</summary>
internal static class Flights
{
    public static IReadOnlyList<string> Lines { get; } = Read(Repository.PathOf("samples", "flights.tsv.gz"));

    public static string Text { get; } = string.Concat(Lines.Select(line => line + "\n"));

    public static string KeyOf(string line) => line[..line.IndexOf('\t', StringComparison.Ordinal)];

    public static string ValueOf(string line) => line[(line.IndexOf('\t', StringComparison.Ordinal) + 1)..];

    /// <summary>Asserts that every line appears once, in input order per key.</summary>
    public static void AssertSame(IReadOnlyList<string> found) => AssertSame(Lines, found);

    public static void AssertSame(IReadOnlyList<string> input, IReadOnlyList<string> found)
    {
        Assert.Equal(input.Count, found.Count);
        Assert.Equal(ByKey(input), ByKey(found));
    }

    private static Dictionary<string, string[]> ByKey(IEnumerable<string> lines) =>
        lines.GroupBy(KeyOf).OrderBy(group => group.Key, StringComparer.Ordinal).ToDictionary(
            group => group.Key, group => group.ToArray());

    /// <summary>Reads a gzipped file of such lines.</summary>
    public static List<string> Read(string file)
    {
        using GZipStream stream = new(File.OpenRead(file), CompressionMode.Decompress);
        using StreamReader reader = new(stream);
        List<string> lines = [];
        while (reader.ReadLine() is { } line)
        {
            lines.Add(line);
        }

        return lines;
    }
}
