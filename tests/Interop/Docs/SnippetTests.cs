using System.Reflection;
using KRaftSharp.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Compiles and runs the complete C# examples of the docs.</summary>
public sealed class SnippetTests
{
    // The implicit usings of a new project, and a Console that keeps the output.
    private const string Project = """
        global using System;
        global using System.Linq;
        global using System.Threading.Tasks;
        public static class Console
        {
            public static string Text = "";
            public static void WriteLine(string line) => Text += line + "\n";
        }
        """;

    private static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).Split('.')[0] is "System" or "KRaftSharp" or "xunit" or "netstandard")
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    [Theory]
    [InlineData("docs/getting-started.md")]
    [InlineData("src/Client/README.md")]
    public async Task Program_AgainstANewNode_PrintsTheShownOutput(string name)
    {
        MarkdownPage page = MarkdownPage.Read(Repository.Root, name);
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        string code = page.Blocks("csharp")[0];
        Assert.Contains("127.0.0.1:9092", code, StringComparison.Ordinal);
        Assembly program = Compile(
            code.Replace("127.0.0.1:9092", cluster.BootstrapServers), OutputKind.ConsoleApplication);

        await Task.Run(() => program.EntryPoint!.Invoke(null, [null])).WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(page.Blocks("text")[0], program.GetType("Console")!.GetField("Text")!.GetValue(null));
    }

    [Theory]
    [InlineData("docs/getting-started.md")]
    [InlineData("docs/testing-your-app.md")]
    [InlineData("src/Testing/README.md")]
    public async Task ExampleTest_Compiled_Passes(string name)
    {
        string code = MarkdownPage.Read(Repository.Root, name).Blocks("csharp").First(it => it.Contains("[Fact]"));

        MethodInfo test = Assert.Single(
            Compile(code, OutputKind.DynamicallyLinkedLibrary).GetTypes().SelectMany(type => type.GetMethods()),
            method => method.IsDefined(typeof(FactAttribute)));

        await (Task)test.Invoke(Activator.CreateInstance(test.DeclaringType!), null)!;
    }

    [Theory]
    [InlineData("README.md", "KafkaTestCluster")]
    [InlineData("docs/client.md", "KafkaAdmin")]
    public async Task Statements_WithTheirUsings_Run(string name, string type)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        string code = MarkdownPage.Read(Repository.Root, name).Blocks("csharp").First(it => it.Contains(type));
        Assembly program = Compile($"""
            using KRaftSharp.Client.Admin;
            using KRaftSharp.Testing;
            using Xunit;
            const string servers = "{cluster.BootstrapServers}";
            {code}
            """, OutputKind.ConsoleApplication);

        await Task.Run(() => program.EntryPoint!.Invoke(null, [null])).WaitAsync(TimeSpan.FromMinutes(2));
    }

    internal static Assembly Compile(string code, OutputKind kind)
    {
        CSharpCompilation compilation = CSharpCompilation.Create(
            "Snippet", [CSharpSyntaxTree.ParseText(code), CSharpSyntaxTree.ParseText(Project)], References,
            new CSharpCompilationOptions(kind, nullableContextOptions: NullableContextOptions.Enable));
        using MemoryStream image = new();
        Assert.DoesNotContain(compilation.Emit(image).Diagnostics, it => it.Severity == DiagnosticSeverity.Error);
        return Assembly.Load(image.ToArray());
    }
}
