using System.Reflection;
using KRaftSharp.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Compiles all C# examples of the docs as a reader pastes them, and runs some.</summary>
public sealed class SnippetTests
{
    private const string Continuation = "// With the first example";
    private const string Excerpt = "// From ";
    private const string Quickstart = "127.0.0.1:19092";

    // The implicit usings of dotnet new console, and the further ones of dotnet new web.
    private const string Usings = """
        using System; using System.Collections.Generic; using System.IO; using System.Linq; using System.Net.Http;
        using System.Threading; using System.Threading.Tasks;
        """;

    private const string WebUsings = """
        using System.Net.Http.Json; using Microsoft.AspNetCore.Builder; using Microsoft.AspNetCore.Hosting;
        using Microsoft.AspNetCore.Http; using Microsoft.AspNetCore.Routing; using Microsoft.Extensions.Configuration;
        using Microsoft.Extensions.DependencyInjection; using Microsoft.Extensions.Hosting;
        using Microsoft.Extensions.Logging;
        """;

    private const string RecordingConsole = """
        public static class Console
        {
            public static string Text = "";
            public static void WriteLine(string line) => Text += line + "\n";
        }
        """;

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).Split('.')
                is ["System" or "xunit" or "netstandard" or "Aspire" or "MessagePack" or "Confluent", ..]
                or ["Microsoft", "AspNetCore" or "Extensions" or "EntityFrameworkCore", ..]
                or ["KRaftSharp", not "Tests", ..])
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    // Like the SDK, it accepts libraries that were built for an older .NET (CS1701).
    private static readonly CSharpCompilation Empty = CSharpCompilation.Create("Snippet", [], References, new(
        OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable,
        specificDiagnosticOptions: [new("CS1701", ReportDiagnostic.Suppress)]));

    [Fact]
    public void Examples_OfAllPages_CompileWithoutWarnings() => AssertExamplesCompile(References);

    /// <summary>Returns the references of the examples, with other assemblies in the place of ours.</summary>
    /// <param name="replaced">The names of the assemblies to leave out, without their extension.</param>
    internal static MetadataReference[] ReferencesWith(
        IEnumerable<MetadataReference> others, IEnumerable<string> replaced) =>
        [.. References.ExceptBy(replaced, it => Path.GetFileNameWithoutExtension(it.Display)), .. others];

    internal static void AssertExamplesCompile(MetadataReference[] references)
    {
        string[] paths =
        [
            .. Directory.GetFiles(Repository.Root, "*.md"),
            .. Directory.GetFiles(Repository.PathOf("docs"), "*.md", SearchOption.AllDirectories),
            .. Directory.GetFiles(Repository.PathOf("src"), "*.md", SearchOption.AllDirectories),
            .. Directory.GetFiles(Repository.PathOf("samples"), "*.md", SearchOption.AllDirectories),
        ];

        string[] problems =
        [
            .. from path in paths
               let blocks = MarkdownPage.Read(Repository.Root, path).Blocks("csharp", "cs")
               from block in blocks.Index()
               where !IsExcerpt(block.Item)
               let continues = block.Item.StartsWith(Continuation, StringComparison.Ordinal)
               from problem in ProjectOf(continues ? [blocks[0], block.Item] : [block.Item])
                   .WithReferences(references).GetDiagnostics()
               where problem.Severity >= DiagnosticSeverity.Warning
               select $"{path}, example {block.Index + 1}: {problem}",
        ];

        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("docs/start/first-program.md", Quickstart)]
    [InlineData("src/Client/README.md", "127.0.0.1:9092")]
    public async Task Program_AgainstANewNode_PrintsTheShownOutput(string name, string address)
    {
        MarkdownPage page = MarkdownPage.Read(Repository.Root, name);
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        string code = page.Blocks("csharp")[0];
        Assert.Contains(address, code, StringComparison.Ordinal);
        Assembly program = Compile(code.Replace(address, cluster.BootstrapServers));

        Assert.Equal(page.Blocks("text")[0], await RunAsync(program));
    }

    [Theory]
    [InlineData("docs/start/first-program.md")]
    [InlineData("docs/develop/testing.md")]
    [InlineData("docs/develop/workers.md")]
    [InlineData("src/Testing/README.md")]
    public async Task ExampleTest_Compiled_Passes(string name)
    {
        string code = MarkdownPage.Read(Repository.Root, name).Blocks("csharp")
            .First(it => it.Contains("[Fact]") && !it.StartsWith(Continuation, StringComparison.Ordinal));

        MethodInfo test = Assert.Single(
            Compile(code).GetTypes().SelectMany(type => type.GetMethods()),
            method => method.IsDefined(typeof(FactAttribute)));

        await (Task)test.Invoke(Activator.CreateInstance(test.DeclaringType!), null)!;
    }

    [Fact]
    public async Task Readme_AfterAKill_ReadsTheRecord() => Assert.Equal(
        "tea\n", await RunAsync(Compile(MarkdownPage.Read(Repository.Root, "README.md").Blocks("csharp")[0])));

    [Fact]
    public async Task AdminExample_AgainstANewNode_Succeeds()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        string code = MarkdownPage.Read(Repository.Root, "docs/develop/client.md").Blocks("csharp")
            .First(it => it.Contains("KafkaAdmin") && it.Contains(Quickstart));

        await RunAsync(Compile(code.Replace(Quickstart, cluster.BootstrapServers)));
    }

    internal static Assembly Compile(string code)
    {
        using MemoryStream image = new();
        Assert.DoesNotContain(
            ProjectOf([code, RecordingConsole]).Emit(image).Diagnostics, it => it.Severity == DiagnosticSeverity.Error);
        return Assembly.Load(image.ToArray());
    }

    /// <summary>True if the block names another page, and all its code is in the first example of that page.</summary>
    private static bool IsExcerpt(string block)
    {
        if (!block.StartsWith(Excerpt, StringComparison.Ordinal))
        {
            return false;
        }

        string[] lines = block.Split('\n');
        string whole = MarkdownPage.Read(Repository.Root, lines[0][Excerpt.Length..]).Blocks("csharp")[0];
        return lines.All(line => line.StartsWith("//", StringComparison.Ordinal) || whole.Contains(line));
    }

    private static async Task<string> RunAsync(Assembly program)
    {
        await Task.Run(() => program.EntryPoint!.Invoke(null, [null])).WaitAsync(TimeSpan.FromMinutes(2));
        return (string)program.GetType("Console")!.GetField("Text")!.GetValue(null)!;
    }

    private static CSharpCompilation ProjectOf(string[] files)
    {
        SyntaxTree[] trees = Array.ConvertAll(files, code => CSharpSyntaxTree.ParseText(
            $"{Usings}{(code.Contains("WebApplication.CreateBuilder") ? WebUsings : "")}\n#line 1\n{code}"));
        OutputKind kind = trees[0].GetCompilationUnitRoot().Members.Any(SyntaxKind.GlobalStatement)
            ? OutputKind.ConsoleApplication
            : OutputKind.DynamicallyLinkedLibrary;
        return Empty.WithOptions(Empty.Options.WithOutputKind(kind)).AddSyntaxTrees(trees);
    }
}
