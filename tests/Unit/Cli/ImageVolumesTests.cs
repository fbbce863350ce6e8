using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Testing.Storage;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class ImageVolumesTests
{
    private const string Controller = "process.roles=controller~listeners=CONTROLLER://127.0.0.1:29793";

    private readonly MemoryStorage _storage = new();

    [Theory]
    [InlineData("/volume")]
    [InlineData("/volume/log")]
    public void Check_VolumeHasTheDataOfThisNode_RefusesWithTheKey(string folder)
    {
        Format(folder, nodeId: 1);

        NodeConfigException refusal = Assert.Throws<NodeConfigException>(() => Check("log.dirs=/tmp/kafka-logs"));

        Assert.Contains($"Set KAFKA_LOG_DIRS={folder}.", refusal.Message);
    }

    [Theory]
    [InlineData("log.dirs=/volume/1", "/volume")]
    [InlineData("log.dirs=/other/data", "/volume")]
    [InlineData("log.dirs=/tmp/kafka-logs", "")]
    [InlineData("log.dirs=/data", "/tmp/kafka-logs")]
    public void Check_DataIsKeptOrTheUserHasNoVolume_Passes(string changes, string mounted)
    {
        Format("/volume/2", nodeId: 2);

        Assert.Null(Record.Exception(() => Check(changes, mounted)));
    }

    [Theory]
    [InlineData("log.dirs=/tmp/kafka-logs", "/volume", "KAFKA_LOG_DIRS=/volume")]
    [InlineData("log.dirs=/volume2", "/volume", "KAFKA_LOG_DIRS=/volume")]
    [InlineData("log.dirs=/volume/a,/b", "/volume", "KAFKA_LOG_DIRS=/volume")]
    [InlineData("log.dirs=/volume~metadata.log.dir=/b", "/volume", "KAFKA_METADATA_LOG_DIR=/volume")]
    [InlineData("log.dirs=/volume", "/other/log", "KAFKA_LOG_DIRS=/other/log")]
    public void Check_NewDataBesideTheUsersVolume_RefusesWithTheKey(string changes, string mounted, string remedy) =>
        Assert.Contains($"Set {remedy},", Assert.Throws<NodeConfigException>(() => Check(changes, mounted)).Message);

    [Theory]
    [InlineData("-log.dirs", true)]
    [InlineData("-log.dirs~metadata.log.dir=/a", true)]
    [InlineData($"-log.dirs~{Controller}", true)]
    [InlineData($"-log.dirs~{Controller}~metadata.log.dir=/a", false)]
    [InlineData("-log.dirs~log.dir=/tmp/kafka-logs", false)]
    [InlineData("log.dirs=/tmp/kafka-logs", false)]
    public void NewData_InATemporaryDirectory_IsRefusedUnlessItIsNamed(string changes, bool isRefused) => Assert.Equal(
        isRefused,
        Record.Exception(() => FirstStart.FormatIfNew(_storage, new(TestConfigs.Parse(changes)), null))
            ?.Message.StartsWith("log.dirs is not set", StringComparison.Ordinal) ?? false);

    [Fact]
    public void NewData_NodeHasDataInTheDefaultDirectory_Passes()
    {
        Format("/tmp/kafka-logs", nodeId: 1);

        Assert.Null(Record.Exception(() => NewDataCheck.Run(_storage, TestConfigs.Parse("-log.dirs"))));
    }

    private void Format(string folder, int nodeId)
    {
        _storage.CreateDirectory(folder);
        new MetaProperties("cluster", nodeId, default).Write(_storage, folder);
    }

    private void Check(string changes, string mounted = "") =>
        new ImageVolumes(_storage, "/absent:/volume:/other/log:/tmp/kafka-logs", mounted)
            .Check(TestConfigs.Parse(changes), () => ["/", "/tmp", "/volume", "/other"]);
}
