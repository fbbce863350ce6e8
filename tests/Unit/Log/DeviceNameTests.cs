using KRaftSharp.Client;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Before Windows 11, a name such as aux.orders-0 means a device, and no folder can have it.</summary>
public sealed class DeviceNameTests
{
    [Fact]
    public void CreateTopic_FolderWouldBeADevice_IsRefusedWithTheCause()
    {
        ControllerBench bench = ControllerBench.WithBrokers(
            1, options => options with { IsDeviceName = new OlderWindows(new DiskStorage()).IsDeviceName });

        var refused = bench.CreateTopic("aux.orders");

        Assert.Equal(ErrorCode.InvalidTopic, refused.ErrorCode);
        Assert.Contains("Windows cannot store 'aux.orders'", refused.ErrorMessage, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.None, bench.CreateTopic("aux").ErrorCode);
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
    }

    private sealed class OlderWindows(IStorage inner) : StorageWrapper(inner)
    {
        public override bool IsDeviceName(string name) => name.StartsWith("aux.", StringComparison.Ordinal);
    }
}
