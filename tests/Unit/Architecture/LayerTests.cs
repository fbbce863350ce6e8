using System.Reflection;
using System.Xml.Linq;
using Microsoft.CodeAnalysis.CSharp;

namespace KRaftSharp.Tests.Unit.Architecture;

public sealed class LayerTests(ITestOutputHelper output)
{
    /// <summary>The projects that each project may reference.</summary>
    private static readonly Dictionary<string, string[]> MaySee = new()
    {
        ["KRaftSharp.Protocol"] = [],
        ["KRaftSharp.Log"] = ["KRaftSharp.Protocol"],
        ["KRaftSharp.Quorum"] = ["KRaftSharp.Log", "KRaftSharp.Protocol"],
        ["KRaftSharp.CloudStores"] = ["KRaftSharp.Log", "KRaftSharp.Protocol"],
        ["KRaftSharp.Schemas"] = [],
        ["KRaftSharp.Registry"] = ["KRaftSharp.Schemas"],
        ["KRaftSharp.Client.SchemaRegistry"] = ["KRaftSharp.Client", "KRaftSharp.Schemas", "KRaftSharp.Protocol"],
        ["KRaftSharp.Broker"] = ["KRaftSharp.Quorum", "KRaftSharp.Log", "KRaftSharp.Protocol"],
        ["KRaftSharp.Tiering"] = ["KRaftSharp.Broker", "KRaftSharp.Quorum", "KRaftSharp.Log", "KRaftSharp.Protocol"],
        ["KRaftSharp.Operations"] =
            ["KRaftSharp.Client", "KRaftSharp.Registry", "KRaftSharp.Quorum", "KRaftSharp.Log", "KRaftSharp.Protocol"],
        ["KRaftSharp.Backup"] =
        [
            "KRaftSharp.Operations", "KRaftSharp.Client", "KRaftSharp.Registry", "KRaftSharp.Quorum", "KRaftSharp.Log",
            "KRaftSharp.Protocol",
        ],
        ["KRaftSharp.Mirror"] =
        [
            "KRaftSharp.Broker", "KRaftSharp.Operations", "KRaftSharp.Client", "KRaftSharp.Registry",
            "KRaftSharp.Quorum", "KRaftSharp.Log", "KRaftSharp.Protocol",
        ],
        ["KRaftSharp.Server"] =
        [
            "KRaftSharp.Backup", "KRaftSharp.Mirror", "KRaftSharp.Tiering", "KRaftSharp.Operations",
            "KRaftSharp.Broker", "KRaftSharp.Client", "KRaftSharp.Registry", "KRaftSharp.Quorum", "KRaftSharp.Log",
            "KRaftSharp.Protocol",
        ],
        ["KRaftSharp.Client"] = ["KRaftSharp.Protocol"],
        ["KRaftSharp.Client.Hosting"] = ["KRaftSharp.Client", "KRaftSharp.Protocol"],
        ["KRaftSharp.Client.EntityFrameworkCore"] =
            ["KRaftSharp.Client.Hosting", "KRaftSharp.Client", "KRaftSharp.Protocol"],
        ["KRaftSharp.Client.MessagePack"] = ["KRaftSharp.Client", "KRaftSharp.Protocol"],
        ["KRaftSharp.Testing"] =
        [
            "KRaftSharp.Server", "KRaftSharp.Broker", "KRaftSharp.Client", "KRaftSharp.Quorum", "KRaftSharp.Log",
            "KRaftSharp.Protocol",
        ],
        ["kraftsharp"] =
        [
            "KRaftSharp.Server", "KRaftSharp.Broker", "KRaftSharp.Client", "KRaftSharp.Client.SchemaRegistry",
            "KRaftSharp.CloudStores", "KRaftSharp.Quorum", "KRaftSharp.Log", "KRaftSharp.Protocol",
            "KRaftSharp.Registry", "KRaftSharp.Schemas", "KRaftSharp.Backup", "KRaftSharp.Mirror",
            "KRaftSharp.Tiering", "KRaftSharp.Operations",
        ],
    };

    public static TheoryData<string> Projects => [.. MaySee.Keys];

    public static TheoryData<string> ProjectFolders =>
    [
        .. SourceTree.CSharpFiles.Where(file => file.StartsWith("src/", StringComparison.Ordinal))
            .Select(file => "src/" + file.Split('/')[1]).Distinct(),
    ];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Assembly_RefersOnlyToLayersBelow(string name)
    {
        IEnumerable<string> seen = Assembly.Load(name).GetReferencedAssemblies()
            .Select(reference => reference.Name!).Where(MaySee.ContainsKey);

        Assert.Empty(seen.Except(MaySee[name]));
    }

    [Fact]
    public void ProjectFiles_ReferOnlyToLayersBelow()
    {
        foreach (string file in Directory.GetFiles(Path.Combine(SourceTree.Root, "src"), "*.csproj",
            SearchOption.AllDirectories))
        {
            XDocument project = XDocument.Load(file);
            string name = project.Descendants("AssemblyName").FirstOrDefault()?.Value
                ?? Path.GetFileNameWithoutExtension(file);
            IEnumerable<string> references = project.Descendants("ProjectReference")
                .Where(reference => reference.Attribute("OutputItemType") is null)
                .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value));
            if (name == "KRaftSharp.Protocol.Generator")
            {
                Assert.Empty(references);
            }
            else if (name == "KRaftSharp.Aspire.Hosting")
            {
                Assert.Equal("KRaftSharp.Client", Assert.Single(references));
            }
            else
            {
                Assert.Empty(references.Except(MaySee[name]));
            }
        }
    }

    [Theory]
    [MemberData(nameof(ProjectFolders))]
    public void Rooms_UseOnlyRoomsBelow(string project)
    {
        IReadOnlyList<RoomGraph> graphs = RoomGraph.Of(project,
        [
            .. SourceTree.CSharpFiles.Where(file => file.StartsWith(project + "/", StringComparison.Ordinal))
                .Select(file => SourceTree.Parse(file).SyntaxTree),
        ]);
        output.WriteLine(string.Join(Environment.NewLine, graphs));

        string[] circles = [.. graphs.SelectMany(graph => graph.Circles)];
        Assert.True(circles.Length == 0, string.Join(Environment.NewLine, circles));
    }

    [Theory]
    [InlineData("Top Field;", 3)]
    [InlineData("int Value => Top.Limit;", 3)]
    [InlineData("int Top => 1; int Value => Top;", 0)]
    public void RoomGraph_LowestRoomNamesTheHighest_FindsACircleOnlyForAType(string member, int edges)
    {
        RoomGraph graph = Assert.Single(RoomGraph.Of("p",
        [
            CSharpSyntaxTree.ParseText("class Top { public const int Limit = 1; Middle Field; }", path: "p/Top.cs"),
            CSharpSyntaxTree.ParseText("class Middle { Low Field; }", path: "p/A/Middle.cs"),
            CSharpSyntaxTree.ParseText($"class Low {{ {member} }}", path: "p/B/Low.cs"),
        ]));

        Assert.Equal(edges, graph.Circles.Count());
    }

    [Fact]
    public void Broker_DoesNotUseAspNetCore() => Assert.DoesNotContain(
        Assembly.Load("KRaftSharp.Broker").GetReferencedAssemblies(),
        reference => reference.Name!.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal));

    [Fact]
    public void Packages_ExceptTheTool_DependOnNoCloudSdk() => Assert.Equal(
        ["Cli", "CloudStores"],
        Directory.GetDirectories(Path.Combine(SourceTree.Root, "src")).Order(StringComparer.Ordinal)
            .Where(folder => UsesCloudSdk(Directory.GetFiles(folder, "*.csproj").Single()))
            .Select(Path.GetFileName));

    /// <summary>The controller sees the quorum through its interface, so that tests can replace the driver.</summary>
    [Fact]
    public void Controller_DoesNotUseTheRaftDriver() => Assert.DoesNotContain(SourceTree.CSharpFiles, file =>
        file.StartsWith("src/Quorum/Controller/", StringComparison.Ordinal)
        && SourceTree.Parse(file).Usings.Any(used =>
            $"{used.Name}".StartsWith("KRaftSharp.Quorum.Raft.Driver", StringComparison.Ordinal)));

    private static bool UsesCloudSdk(string projectFile)
    {
        XDocument project = XDocument.Load(projectFile);
        string folder = Path.GetDirectoryName(projectFile)!;
        return Included("PackageReference").Any(name => name.Split('.') is ["AWSSDK" or "Azure", ..])
            || Included("ProjectReference").Any(path => UsesCloudSdk(Path.GetFullPath(path, folder)));

        // A reference with an OutputItemType, such as Aspire's to the tool, is no dependency of the package.
        IEnumerable<string> Included(string kind) => project.Descendants(kind)
            .Where(reference => reference.Attribute("OutputItemType") is null)
            .Attributes("Include").Select(include => include.Value);
    }
}
