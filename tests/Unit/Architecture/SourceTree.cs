using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>The repository's own C# files, found from the test's binary upwards.</summary>
internal static class SourceTree
{
    private static readonly string[] Folders = ["src", "tests", "benchmarks"];
    private static readonly ConcurrentDictionary<string, Lazy<ParsedFile>> Parsed = [];

    public static string Root => Repository.Root;

    /// <summary>Paths relative to the root, with forward slashes, sorted; build outputs left out.</summary>
    public static IReadOnlyList<string> CSharpFiles { get; } =
    [
        .. Folders.Select(folder => Path.Combine(Root, folder))
            .Where(Directory.Exists)
            .SelectMany(SourcesIn)
            .Select(file => Portable.Slashes(Path.GetRelativePath(Root, file)))
            .Order(StringComparer.Ordinal),
    ];

    public static string[] Lines(string relativePath) => File.ReadAllLines(Path.Combine(Root, relativePath));

    public static CompilationUnitSyntax Parse(string relativePath) => FileOf(relativePath).Root;

    /// <summary>All nodes of a file of one type, in the order of the text.</summary>
    public static IEnumerable<T> Nodes<T>(string relativePath) => FileOf(relativePath).Nodes.OfType<T>();

    private static IEnumerable<string> SourcesIn(string folder) => Directory.EnumerateFiles(folder, "*.cs").Concat(
        Directory.EnumerateDirectories(folder).Where(it => Path.GetFileName(it) is not ("bin" or "obj"))
            .SelectMany(SourcesIn));

    // Each file is parsed and walked once for all rules, also when they run at the same time.
    private static ParsedFile FileOf(string relativePath) =>
        Parsed.GetOrAdd(relativePath, static path => new(() => new ParsedFile(path))).Value;

    private sealed class ParsedFile
    {
        private static readonly CSharpParseOptions WithoutComments = new(documentationMode: DocumentationMode.None);

        public ParsedFile(string path)
        {
            string text = File.ReadAllText(Path.Combine(SourceTree.Root, path));
            Root = CSharpSyntaxTree.ParseText(text, WithoutComments, path).GetCompilationUnitRoot();
            Nodes = [.. Root.DescendantNodes()];
        }

        public CompilationUnitSyntax Root { get; }

        public SyntaxNode[] Nodes { get; }
    }
}
