using KRaftSharp.Broker.Topics;
using KRaftSharp.Client;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>The topics whose folders a disk cannot hold. Before Windows 11, a name such as aux.orders-0 means a device.
/// On Windows and macOS, Orders-0 is usually the folder orders-0.</summary>
public sealed class DeviceNameTests
{
    [Theory]
    [InlineData("aux.orders", "Windows cannot store 'aux.orders'")]
    [InlineData("AUX", "ignores case, so it cannot store 'AUX' beside the topic 'aux'")]
    public void CreateTopic_DiskCannotHaveItsFolder_IsRefusedWithTheCause(string name, string cause)
    {
        ControllerBench bench = OnOlderWindows();
        Assert.Equal(ErrorCode.None, bench.CreateTopic("aux").ErrorCode);

        var refused = bench.CreateTopic(name);

        Assert.Equal(ErrorCode.InvalidTopic, refused.ErrorCode);
        Assert.Contains(cause, refused.ErrorMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, ErrorCode.None, ErrorCode.InvalidTopic)]
    [InlineData(0, ErrorCode.InvalidPartitions, ErrorCode.None)]
    public void CreateTopics_NamesOfOneRequestDifferOnlyInCase_CreatesTheFirstValidOne(
        int firstPartitions, ErrorCode first, ErrorCode second)
    {
        CreateTopicsRequest request = new()
        {
            Topics =
            [
                new() { Name = "orders", NumPartitions = firstPartitions, ReplicationFactor = 1 },
                new() { Name = "Orders", NumPartitions = 1, ReplicationFactor = 1 },
            ],
        };

        var results = OnOlderWindows().Call<CreateTopicsResponse>(request, 7).Topics;

        Assert.Equal([first, second], results.Select(result => result.ErrorCode));
    }

    [Fact]
    public void CreateLog_AnotherSystemAcceptedTheTopic_IsRefusedWithoutADiskFailure()
    {
        using LogFixture files = new();
        using LogManager logs = LogManager.Open(new LogManagerOptions
        {
            Storage = new OlderWindows(files.Storage),
            Directories = [$"{files.Root}/a"],
            Time = files.Clock,
            Random = new Prng(1),
        });

        Assert.Throws<FolderTakenException>(
            () => logs.GetOrCreate(new("aux.orders", 0), new Uuid(1, 2), files.Options));
        Assert.True(logs.Directories[0].IsOnline);
    }

    [Fact]
    public async Task Topics_OnTheDiskOfThisSystem_WorkOrAreRefused()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Storage = TestStorage.Disk });
        string[] devices = ["aux.orders", "CON.x", "nul.", "com1.a.b"], others = ["aux", "com10.a", "orders.con"];

        foreach (string name in devices.Concat(others))
        {
            if (await Record.ExceptionAsync(() => cluster.CreateTopicAsync(name)) is { } refusal)
            {
                Assert.True(OperatingSystem.IsWindows() && devices.Contains(name), refusal.Message);
                Assert.Equal(ErrorCode.InvalidTopic, Assert.IsAssignableFrom<KafkaException>(refusal).Code);
                continue;
            }

            Assert.Equal(0, (await cluster.ProduceAsync(name, null, "value")).Offset);
        }

        // A producer creates this topic, unless the disk takes it for the one in lower case.
        bool ignoresCase = Require.IgnoresCase(Path.GetTempPath());
        Exception? error = await Record.ExceptionAsync(() => cluster.ProduceAsync("AUX", null, "value"));
        Assert.Equal(ignoresCase ? ErrorCode.InvalidTopic : null, (error as KafkaException)?.Code);

        // A request that creates nothing gets the usual answer, so that the tool can suggest the right spelling.
        await using var admin = cluster.CreateAdmin();
        error = await Record.ExceptionAsync(() => admin.Topics.DescribeAsync("COM10.A"));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (error as KafkaException)?.Code);
    }

    private static ControllerBench OnOlderWindows()
    {
        // The file in upper case makes any disk look like one that ignores case.
        using LogFixture files = new();
        files.Storage.CreateDirectory(files.Root);
        files.Storage.WriteAtomically($"{files.Root}/META.PROPERTIES", "version=1"u8);
        StorableNames names = new(new OlderWindows(files.Storage), files.Root);
        return ControllerBench.WithBrokers(1, options => options with { RefusalOfName = names.RefusalOf });
    }

    private sealed class OlderWindows(IStorage inner) : StorageWrapper(inner)
    {
        public override bool IsDeviceName(string name) => name.StartsWith("aux.", StringComparison.Ordinal);
    }
}
