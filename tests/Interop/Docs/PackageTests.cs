using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Packs the built libraries, and looks at them as an application's compiler does.</summary>
[Trait("Category", "Slow")]
public sealed class PackageTests(PackageTests.Packed packed) : IClassFixture<PackageTests.Packed>
{
    [Fact]
    public void Application_ReferencesThePackages_SeesNoTypeOfTheSimulatorOrTheWireFormat()
    {
        CSharpCompilation application = CSharpCompilation.Create("Application", [], packed.References);
        ILookup<bool, INamedTypeSymbol> byDocumented = application.SourceModule.ReferencedAssemblySymbols
            .Where(assembly => packed.Packages.Exists(package => package.Id == assembly.Name))
            .SelectMany(assembly => PublicTypesOf(assembly.GlobalNamespace))
            .ToLookup(type => IsDocumented(type.ContainingAssembly.Name));

        Assert.Equal(
            [
                "ApiKey", "CompressionCodec", "ErrorCode", "RecordHeader", "RecordHeaderEnumerator", "RecordHeaderView",
                "RecordView", "Uuid",
            ],
            byDocumented[false].Select(type => type.Name).Order(StringComparer.Ordinal));
        Assert.DoesNotContain(
            byDocumented[true], type => type.ContainingNamespace.Name == "Network" || type.Name.Contains("Runtime"));
        Assert.DoesNotContain(byDocumented[true].SelectMany(type => type.AllInterfaces), IsOfInnerPackage);
    }

    [Fact]
    public void Examples_WithOnlyThePackages_Compile() => SnippetTests.AssertExamplesCompile(packed.References);

    [Fact]
    public void Packages_NeedEachOther_InTheirExactVersion() => Assert.All(
        packed.Packages.Where(package => package.Id is not ("KRaftSharp.Protocol" or "KRaftSharp.Schemas")),
        package => Assert.Equal([$"[{package.Version}]"], package.OwnDependencies.Distinct()));

    [Fact]
    public void Packages_OnlyTheInnerOnes_SayThatTheyPromiseNoApi() => Assert.All(
        packed.Packages,
        package => Assert.Equal(!IsDocumented(package.Id), package.Readme.Contains("promises no API")));

    private static bool IsDocumented(string package) =>
        File.ReadAllText(Repository.PathOf("src/PACKAGE.md")).Contains($"| {package} |");

    private static bool IsOfInnerPackage(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Error && type.ToDisplayString().StartsWith("KRaftSharp.", StringComparison.Ordinal);

    private static IEnumerable<INamedTypeSymbol> PublicTypesOf(INamespaceSymbol space) => space.GetTypeMembers()
        .Where(type => type.DeclaredAccessibility == Accessibility.Public)
        .Concat(space.GetNamespaceMembers().SelectMany(PublicTypesOf));

    /// <param name="OwnDependencies">The version ranges of our other packages.</param>
    /// <param name="Visible">The assemblies that NuGet gives to the compiler.</param>
    public sealed record Package(
        string Id, string Version, string[] OwnDependencies, string Readme, MetadataReference[] Visible);

    /// <summary>The packages of all libraries. The two that contain the tool are left out, because they are large.
    /// </summary>
    public sealed class Packed : IAsyncLifetime
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kraftsharp-packages-");

        public List<Package> Packages { get; } = [];

        public MetadataReference[] References => SnippetTests.ReferencesWith(
            Packages.SelectMany(package => package.Visible), Packages.Select(package => package.Id));

        public async ValueTask InitializeAsync()
        {
            IEnumerable<string> projects = Directory.GetDirectories(Repository.PathOf("src"))
                .Where(folder => Path.GetFileName(folder) is not ("Cli" or "Aspire.Hosting"))
                .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
                .Select(project => Path.GetRelativePath(Repository.Root, project));
            string filter = Path.Combine(_folder.FullName, "libraries.slnf");
            await File.WriteAllTextAsync(filter, JsonSerializer.Serialize(
                new { solution = new { path = Repository.PathOf("KRaftSharp.sln"), projects } }));
            string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
            await Shell.RunAsync(
                "dotnet",
                ["pack", filter, "--no-build", "--disable-build-servers", "-c", configuration, "-o", _folder.FullName]);
            Packages.AddRange(_folder.GetFiles("*.nupkg").Select(file => Read(file.FullName)));
        }

        public ValueTask DisposeAsync()
        {
            _folder.Delete(recursive: true);
            return ValueTask.CompletedTask;
        }

        private static Package Read(string file)
        {
            string folder = Path.ChangeExtension(file, null);
            ZipFile.ExtractToDirectory(file, folder);
            ILookup<string, XElement> manifest = XDocument.Load(Directory.GetFiles(folder, "*.nuspec").Single())
                .Descendants().ToLookup(element => element.Name.LocalName);
            string compiled = Path.Combine(folder, Directory.Exists(Path.Combine(folder, "ref")) ? "ref" : "lib");
            return new(
                manifest["id"].Single().Value, manifest["version"].Single().Value,
                [
                    .. from dependency in manifest["dependency"]
                       where dependency.Attribute("id")!.Value.StartsWith("KRaftSharp.", StringComparison.Ordinal)
                       select dependency.Attribute("version")!.Value,
                ],
                File.ReadAllText(Path.Combine(folder, "README.md")),
                [
                    .. Directory.GetFiles(compiled, "*.dll", SearchOption.AllDirectories)
                        .Select(assembly => MetadataReference.CreateFromFile(assembly)),
                ]);
        }
    }
}
