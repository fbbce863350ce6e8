using System.Collections.Concurrent;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>The repository's own C# files, found from the test's binary upwards.</summary>
internal static class SourceTree
{
    private static readonly string[] Folders = ["src", "tests", "benchmarks"];
    private static readonly ConcurrentDictionary<string, CompilationUnitSyntax> Parsed = [];

    public static string Root => Repository.Root;

    /// <summary>Paths relative to the root, with forward slashes, sorted; build outputs left out.</summary>
    public static IReadOnlyList<string> CSharpFiles { get; } =
    [
        .. Folders.Select(folder => Path.Combine(Root, folder))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories))
            .Select(file => Path.GetRelativePath(Root, file).Replace('\\', '/'))
            .Where(file => !file.Split('/').Any(part => part is "bin" or "obj"))
            .Order(StringComparer.Ordinal),
    ];

    public static string[] Lines(string relativePath) => File.ReadAllLines(Path.Combine(Root, relativePath));

    /// <summary>Each file is parsed once for all tests.</summary>
    public static CompilationUnitSyntax Parse(string relativePath) => Parsed.GetOrAdd(relativePath, static path =>
        CSharpSyntaxTree.ParseText(File.ReadAllText(Path.Combine(Root, path)), path: path).GetCompilationUnitRoot());
}
