using KRaftSharp.Cli.Dev;

namespace KRaftSharp.Tests.Unit.Cli.Dev;

public sealed class FolderMoveTests : IDisposable
{
    private readonly string _root = Portable.NewFolder("kraftsharp-move-");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follow_RenamedFolder_ChangesOnlyThePathsIntoIt(bool hasComment)
    {
        ClusterFolder old = new($"{_root}/data");
        ClusterFolder moved = new($"{_root}/my $1 data");
        string outside = $"a={old.ConfigPath}2/x\nb=/mnt{old.ConfigPath}/x\nc={old.ConfigPath} 2/x\n";
        PlanOptions options = new(Lines: $"{outside}store=file://{{data}}/tier\nd=/x,{{data}}\ne={old.ConfigPath}/e");
        Create(old, options, hasComment);
        old.Secure.Set(true);
        File.WriteAllText($"{Directory.CreateDirectory(old.SecurityFolder)}/a.conf", $"ca={old.ConfigPath}/ca.pem");
        Directory.Move(old.FullPath, moved.FullPath);

        FolderMove.Follow(moved);

        IReadOnlyDictionary<string, string> config = moved.Node(1).ReadProperties();
        string path = moved.ConfigPath;
        Assert.Equal(
            [$"{path}/1", $"file://{path}/tier", $"/x,{path}", $"{path}/e"],
            [config["log.dirs"], config["store"], config["d"], config["e"]]);
        Assert.Contains(outside, moved.Node(1).ReadConfig());
        Assert.StartsWith($"{FolderMove.Header(moved)}process.roles", moved.Node(1).ReadConfig());
        Assert.EndsWith($"e={path}/e", PlanOptions.Load(moved)!.Lines);
        Assert.Equal($"ca={path}/ca.pem", File.ReadAllText($"{moved.SecurityFolder}/a.conf"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follow_UserHasPutTheDataElsewhere_KeepsThat(bool hasComment)
    {
        ClusterFolder folder = new(_root);
        Create(folder, new(), hasComment);
        NodeFiles node = folder.Node(1);
        node.WriteConfig(node.ReadConfig().Replace($"log.dirs={folder.ConfigPath}", "log.dirs=/disk"));
        if (!hasComment)
        {
            Directory.Delete(node.LogDirectory, recursive: true);
        }

        FolderMove.Follow(folder);

        Assert.Equal(["/disk/1"], node.List("log.dirs"));
    }

    [Fact]
    public void Follow_FolderReachedThroughALink_ChangesNothing()
    {
        Require.Linux("symbolic links");
        ClusterFolder folder = new($"{_root}/data");
        Create(folder, new(), hasComment: true);

        FolderMove.Follow(new(Directory.CreateSymbolicLink($"{_root}/link", folder.FullPath).FullName));

        Assert.Equal([$"{folder.ConfigPath}/1"], folder.Node(1).List("log.dirs"));
    }

    [Fact]
    public void Follow_NewPathHasAComma_IsRefused()
    {
        Create(new($"{_root}/data"), new(), hasComment: true);
        Directory.Move($"{_root}/data", $"{_root}/a,b");

        Assert.Contains(
            "without commas", Assert.Throws<DevException>(() => FolderMove.Follow(new($"{_root}/a,b"))).Message);
    }

    private static void Create(ClusterFolder folder, PlanOptions options, bool hasComment)
    {
        NodeFiles node = folder.Node(1);
        File.WriteAllText($"{Directory.CreateDirectory(node.LogDirectory).FullName}/meta.properties", "");
        node.WriteConfig(options.ToPlan().ConfigOf(1, folder)[(hasComment ? 0 : FolderMove.Header(folder).Length)..]);
        options.Save(folder);
    }
}
