using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class ImageVolumesTests
{
    private readonly MemoryStorage _storage = new();

    [Theory]
    [InlineData("/volume")]
    [InlineData("/volume/log")]
    public void Check_VolumeHasTheDataOfThisNode_RefusesWithTheKey(string folder)
    {
        Format(folder, nodeId: 1);

        NodeConfigException refusal = Assert.Throws<NodeConfigException>(() => Check("/tmp/kafka-logs"));

        Assert.Contains($"Set KAFKA_LOG_DIRS={folder}.", refusal.Message);
    }

    [Theory]
    [InlineData("/volume/1", false)]
    [InlineData("/other/data", false)]
    [InlineData("/tmp/kafka-logs", true)]
    public void Check_VolumeHasOnlyAnotherNode_WarnsIfNoMountKeepsTheData(string logDirs, bool warns)
    {
        Format("/volume/2", nodeId: 2);

        Assert.Equal(warns, Check(logDirs) is not null);
    }

    private void Format(string folder, int nodeId)
    {
        _storage.CreateDirectory(folder);
        new MetaProperties("cluster", nodeId, default).Write(_storage, folder);
    }

    private string? Check(string logDirs) => new ImageVolumes(_storage, "/absent:/volume").Check(
        NodeConfig.Parse(new Dictionary<string, string>
        {
            ["node.id"] = "1",
            ["process.roles"] = "broker",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "9@localhost:9093",
            ["log.dirs"] = logDirs,
        }),
        () => ["/", "/tmp", "/volume", "/other"]);
}
