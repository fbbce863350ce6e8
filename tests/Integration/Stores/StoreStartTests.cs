using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Stores;

/// <summary>The trial of the store at a node's start.</summary>
[Trait("Category", "Slow")]
public sealed class StoreStartTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly int _controllerPort = TestServer.FreePort();
    private readonly StoreFaults _faults = new();

    public StoreStartTests() => StorageFormatter.Format(
        new DiskStorage(), ConfigOf("tier"), new StorageFormat("test", [.. Bootstrap.LatestProduction]));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(StoreCall.Write, "write")]
    [InlineData(StoreCall.Read, "read")]
    [InlineData(StoreCall.List, "list")]
    [InlineData(StoreCall.Delete, "delete")]
    public async Task Start_NewStoreLacksARight_StopsAndNamesIt(StoreCall denied, string action)
    {
        _faults.Before = (call, key) => call == denied
            ? throw new ObjectStoreException(ObjectStoreError.Denied, $"Cannot {action} {key}")
            : Task.CompletedTask;

        Exception error = await Assert.ThrowsAsync<NodeConfigException>(() => StartAndStopAsync("tier"));

        Assert.Contains($"Cannot {action} kraftsharp/trial-1", error.Message);
    }

    [Fact]
    public async Task Start_StoreHasPassedBefore_NeitherWaitsNorCreatesItsFolder()
    {
        await StartAndStopAsync("tier");
        Directory.Move(Path.Combine(_folder, "tier"), Path.Combine(_folder, "away"));

        await StartAndStopAsync("tier");
        Assert.False(Directory.Exists(Path.Combine(_folder, "tier")));
        _faults.Before = (_, _) => new TaskCompletionSource().Task;
        await StartAndStopAsync("tier");

        // Another store has not passed yet.
        (_faults.Before, _faults.Outage) = (null, ObjectStoreError.Unavailable);
        await Assert.ThrowsAsync<NodeConfigException>(() => StartAndStopAsync("other"));
    }

    private async Task StartAndStopAsync(string store)
    {
        await using KafkaServer server = new(
            ConfigOf(store), NullLoggerFactory.Instance, static error => Assert.Fail(error.ToString()), null,
            ServerServices.None with
            {
                Objects = inner => new FaultyStore(inner, TimeProvider.System, new Prng(1)) { Faults = _faults },
            });
        await server.StartAsync().WaitAsync(Wait.Timeout);
    }

    private NodeConfig ConfigOf(string store)
    {
        Dictionary<string, string> properties = new()
        {
            ["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{_controllerPort}",
            ["kraftsharp.admin.listeners"] = "",
            ["remote.log.storage.system.enable"] = "true",
            ["rlmm.config.remote.log.metadata.topic.num.partitions"] = "1",
            ["kraftsharp.remote.storage.url"] = Path.Combine(_folder, store),
        };
        ServerDefaults.AddTo(properties, Path.Combine(_folder, "data"));
        return NodeConfig.Parse(properties);
    }
}
