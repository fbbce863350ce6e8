using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Guards the types of Protocol that the released packages expose, directly or through other types. The
/// analyzer that guards those packages can only freeze a whole assembly.</summary>
public sealed partial class ExposedApiTests
{
    private const string ApiFile = "src/Protocol/ExposedAPI.txt";

    private const string Sample = """
        public enum Code : short { None = 0, Late = 7 }
        public interface IPart { Code[] Codes { get; } }
        public class Hidden { public int Count; }
        public class Root { public System.Func<IPart> Find(int limit = 1) => null; internal Hidden Own; }
        """;

    [Fact]
    public void Protocol_TypesThatPackagesExpose_MatchTheApiFile()
    {
        string[] listed = SourceTree.Lines(ApiFile);
        string[] exposed = ExposedIn(AppContext.BaseDirectory);

        string lost = string.Join('\n', listed.Except(exposed));
        Assert.True(lost.Length == 0, $"Users' programs can rely on these members, so restore them:\n{lost}");
        string added = string.Join('\n', exposed.Except(listed));
        Assert.True(added.Length == 0, $"Add these lines to {ApiFile}, or make the members internal:\n{added}");
    }

    [Theory]
    [InlineData("public System.Func", "internal System.Func", true)]
    [InlineData("limit = 1", "max = 1", true)]
    [InlineData("limit = 1", "limit = 2", true)]
    [InlineData("{ get; }", "{ get; set; }", true)]
    [InlineData("Late = 7", "Late = 8", true)]
    [InlineData(": short", ": int", true)]
    [InlineData("class Root", "sealed class Root", true)]
    [InlineData("int Count", "long Total", false)]
    [InlineData("Hidden Own", "int Other", false)]
    public void Lines_AfterAChange_AreLostOnlyIfCallersReachIt(string before, string after, bool isLost)
    {
        Assert.Contains(before, Sample);

        Assert.Equal(isLost, LinesOf(Sample).Except(LinesOf(Sample.Replace(before, after))).Any());
    }

    /// <summary>Starts from the types that the packages' API files name, and from base types, which they omit.
    /// </summary>
    private static string[] ExposedIn(string folder)
    {
        string[] apiFiles =
        [
            .. Directory.GetDirectories(Path.Combine(SourceTree.Root, "src"))
                .SelectMany(project => Portable.Files(project, "PublicAPI.*.txt")),
        ];
        HashSet<string> packages =
            [.. apiFiles.Select(file => $"KRaftSharp.{Path.GetFileName(Path.GetDirectoryName(file))}")];
        Compilation compilation = Compile("", Portable.Files(folder, "KRaftSharp.*.dll"));
        IReadOnlyList<IAssemblySymbol> assemblies = compilation.SourceModule.ReferencedAssemblySymbols;
        IAssemblySymbol protocol = assemblies.Single(assembly => assembly.Name == "KRaftSharp.Protocol");
        HashSet<string> named =
            [.. apiFiles.SelectMany(file => ProtocolType().Matches(File.ReadAllText(file))).Select(it => it.Value)];

        return ExposedApi.Of(protocol, ExposedApi.PublicTypesOf(protocol.GlobalNamespace)
            .Where(type => named.Contains($"{type.ContainingNamespace}.{type.Name}"))
            .Concat(assemblies.Where(assembly => packages.Contains(assembly.Name))
                .SelectMany(assembly => ExposedApi.PublicTypesOf(assembly.GlobalNamespace))
                .SelectMany(ExposedApi.BasesOf)));
    }

    private static string[] LinesOf(string source)
    {
        Compilation compilation = Compile(source, []);
        return ExposedApi.Of(compilation.Assembly, [compilation.GetTypeByMetadataName("Root")!]);
    }

    private static Compilation Compile(string source, string[] assemblies) => CSharpCompilation.Create(
        "Caller", [CSharpSyntaxTree.ParseText(source)],
        Portable.Files(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "System.*.dll")
            .Where(file => RuntimeAssembly().IsMatch(Path.GetFileName(file)))
            .Concat(assemblies).Select(file => MetadataReference.CreateFromFile(file)));

    [GeneratedRegex(@"KRaftSharp\.Protocol(\.\w+)+")]
    private static partial Regex ProtocolType();

    [GeneratedRegex(@"^System\.(Private\.CoreLib|Runtime|Memory|Collections|Text\.Json)\.dll$")]
    private static partial Regex RuntimeAssembly();
}
