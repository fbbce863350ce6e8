using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;
using Xunit.Sdk;
using static KRaftSharp.Tests.Interop.Migration.ChangingCluster;

namespace KRaftSharp.Tests.Interop.Migration;

/// <summary>Follows docs/recover/migration-from-kafka.md and docs/recover/mirror.md on old releases of Apache Kafka.
/// </summary>
internal sealed class MigrationRun(ChangingCluster old, ChangingCluster target, Orders orders)
{
    private const string OldFormat = "log.message.format.version=0.10.2\n";
    private const string Migrates = "zookeeper.metadata.migration.enable=true\n";

    private static readonly string[] Prices = [.. Enumerable.Range(0, 100).Select(one => $"{one} {one}")];

    private static readonly Dictionary<string, Func<MigrationRun, Task<string>>> Ways = new()
    {
        ["mirror-2.1"] = run => run.MirrorAsync("2.1"),
        ["mirror-3.9"] = run => run.MirrorAsync("3.9"),
        ["replace-3.4"] = run => run.ReplaceAndRollBackAsync("3.4"),
        ["replace-3.9"] = run => run.ReplaceAndRollBackAsync("3.9"),
        ["migrated"] = run => run.ReplaceMigratedAsync(),
        ["transactions"] = run => run.TransactAsync(Ours),
        ["transactions-4.4"] = run => run.TransactAsync(Newest),
    };

    /// <param name="names">None for all ways.</param>
    /// <param name="nativeBinary">Runs our nodes in place of the built tool.</param>
    public static async Task RunAsync(string[] names, string? nativeBinary = null)
    {
        Assert.True(names.All(Ways.ContainsKey), $"unknown way (known: {string.Join(", ", Ways.Keys)})");
        foreach (string name in names.Length > 0 ? names : [.. Ways.Keys])
        {
            ChangingCluster old = new($"migrate/{name}") { NativeBinary = nativeBinary };
            ChangingCluster target = new($"migrate/{name}/target") { NativeBinary = nativeBinary };
            using Orders orders = new();
            try
            {
                await Task.WhenAll(old.InitializeAsync().AsTask(), target.InitializeAsync().AsTask());
                Console.WriteLine($"ok {name}: {await Ways[name](new MigrationRun(old, target, orders))}");
            }
            finally
            {
                await Task.WhenAll(old.DisposeAsync().AsTask(), target.DisposeAsync().AsTask());
            }
        }
    }

    private static async Task<string[]> ReadPricesAsync(ChangingCluster cluster, params string[] options) =>
        (await cluster.ToolAsync(["consume", "prices", "--from-beginning", "--format", "%o %s\\n", .. options]))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private Task<string> TransactAsync(string thirdProgram) => new TransactionRun(old, thirdProgram).RunAsync();

    private async Task<string> MirrorAsync(string version)
    {
        await old.StartWithZooKeeperAsync(version);
        await target.StartWithKRaftAsync(Ours);
        await WritePricesAsync("--config", "message.format.version=0.9.0"); // Kafka 3 ignores the key
        await StartOrdersAsync();
        await ExpectBlockAsync(1, "ZooKeeper");

        await target.ToolAsync("mirror", "create", "old", "--source", old.Bootstrap);
        await old.RollAsync(version, afterEach: orders.ProgressAsync);
        await target.ToolAsync("mirror", "status", "old", "--watch");
        await orders.StopAsync();
        int repeats = orders.Repeats;
        await target.ToolAsync("mirror", "promote", "old");
        await orders.StartAsync(target.Bootstrap);
        await target.ToolAsync("mirror", "delete", "old");

        Assert.Equal(Prices, await ReadPricesAsync(target, "--until-end"));
        string result = await orders.CountAsync(target.Bootstrap);
        Assert.Equal(repeats, orders.Repeats);
        return result;
    }

    private async Task<string> ReplaceAndRollBackAsync(string version)
    {
        await old.StartWithKRaftAsync(version);
        await StartOrdersAsync();

        await ReplaceBrokersAsync();
        await old.RollAsync(version, afterEach: orders.ProgressAsync);

        return await orders.CountAsync(old.Bootstrap);
    }

    private async Task<string> ReplaceMigratedAsync()
    {
        await old.StartWithZooKeeperAsync("2.1", OldFormat);
        await WritePricesAsync();
        Assert.Equal(Prices, await ReadPricesAsync(old, "--until-end"));
        await old.ToolAsync(
            "groups", "reset-offsets", "pricing", "prices", "--to-offset", "40", "--execute");
        await old.RollAsync("3.9", old.ZooKeeperKeys + OldFormat + "inter.broker.protocol.version=2.1");
        await old.RollAsync("3.9", old.ZooKeeperKeys);
        await MigrateToKRaftAsync();
        await StartOrdersAsync();

        await CheckStorageAsync(Controller);
        await old.RunAsync(Controller, Ours);
        await ReplaceBrokersAsync();

        Assert.True(HasOldFormat("prices") && HasOldFormat("__consumer_offsets"), "no log has an old format");
        Assert.Equal(Prices[40..], await ReadPricesAsync(old, "--group", "pricing", "--until-end"));
        await old.ToolAsync("partitions", "verify");
        return await orders.CountAsync(old.Bootstrap);
    }

    /// <summary>Runs Kafka's own steps (KIP-866).</summary>
    private async Task MigrateToKRaftAsync()
    {
        old.ClusterId = File.ReadLines(old.PathOf("1", "meta.properties")).Select(line => line.Split('='))
            .Single(pair => pair[0] == "cluster.id")[1];
        await old.RunAsync(Controller, "3.9", old.ControllerKeys + old.ZooKeeperKeys + Migrates);
        await old.RollAsync("3.9", old.QuorumKeys + old.ZooKeeperKeys + Migrates + "inter.broker.protocol.version=3.9");
        await Wait.UntilAsync(() => old.OutputOf(Controller).Contains("to DUAL_WRITE", StringComparison.Ordinal));
        await old.RollAsync("3.9", old.QuorumKeys + "process.roles=broker");
        await ExpectBlockAsync(1, "migration");
        await old.RunAsync(Controller, "3.9", old.ControllerKeys);
    }

    private async Task ReplaceBrokersAsync()
    {
        await Task.WhenAll(Brokers.Select(CheckStorageAsync));
        await old.RollAsync(Ours, afterEach: orders.ProgressAsync);
        Exception? unhealthy = null;
        await Wait.UntilAsync(
            async () => (unhealthy = await Record.ExceptionAsync(() => old.ToolAsync("cluster", "health"))) is null,
            () => $"{unhealthy}");
    }

    private Task CheckStorageAsync(int id) => old.ToolAsync("storage", "info", "--config", old.ConfigOf(id));

    private async Task ExpectBlockAsync(int id, string cause) =>
        Assert.Contains(cause, (await Assert.ThrowsAnyAsync<XunitException>(() => CheckStorageAsync(id))).Message);

    private async Task StartOrdersAsync()
    {
        await old.ToolAsync("topics", "create", Orders.Topic, "-p", "3", "-r", "3");
        await orders.StartAsync(old.Bootstrap);
    }

    private async Task WritePricesAsync(params string[] options)
    {
        await old.ToolAsync(
            ["topics", "create", "prices", "-p", "1", "-r", "3", "--config", "cleanup.policy=compact", .. options]);
        await BuiltTool.RunAsync(
            old.Bootstrap, ["produce", "prices", "--no-idempotence", "--key-separator", " ", "--compression", "gzip"],
            string.Join('\n', Prices));
    }

    private bool HasOldFormat(string topic) => Directory.GetDirectories(old.PathOf("1"), $"{topic}-*")
        .SelectMany(folder => Directory.GetFiles(folder, "*.log"))
        .Any(segment => LegacyMessage.MayStart(File.ReadAllBytes(segment)));
}
