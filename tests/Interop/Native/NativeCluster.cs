using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Native;

/// <summary>Nodes of the native binary with TLS, logins and a registry. The same binary is their tool.</summary>
internal sealed class NativeCluster(string binary, int nodes, string tierUrl) : LocalNodes
{
    /// <summary>The variables with the store's login, for the next commands and the nodes that they start.</summary>
    public required IReadOnlyDictionary<string, string> Login { get; set; }

    public string ClientConfig => PathOf("security", "admin.properties");

    protected override int NodeCount => nodes;

    // The first node that starts gets the registry's port.
    protected override string Configs => $"""
        schema.registry.optional.listeners=http://127.0.0.1:{SparePort}
        remote.log.storage.system.enable=true
        kraftsharp.remote.storage.url={tierUrl}
        remote.log.metadata.topic.replication.factor={nodes}
        remote.log.manager.task.interval.ms=500
        log.retention.check.interval.ms=500
        """;

    public Task<string> RunAsync(params string[] arguments) => PipeAsync(null, arguments);

    public Task<string> PipeAsync(string? input, params string[] arguments) => StartAsync(binary, arguments, input);

    /// <summary>Checks that the tool ends without a descriptor 0. Only the native binary starts in that state, because
    /// the .NET runtime refuses to.</summary>
    public Task ProduceWithClosedInputAsync(string topic) =>
        StartAsync("sh", ["-c", "exec \"$@\" <&-", "sh", binary, "produce", topic], input: null);

    public async Task<string[]> ReadAsync(string topic, string format = "%k\\t%s\\n") =>
        (await RunAsync("consume", topic, "--from-beginning", "--until-end", "--format", format))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public Task CreateHistoryAsync() => RunAsync(
        "topics", "create", "history", "--partitions", "3", "--config", "remote.storage.enable=true",
        "--config", "local.retention.ms=1s");

    /// <summary>Checks that the tier alone has all flights, for a consumer and for a restore.</summary>
    public async Task CheckHistoryAsync()
    {
        await Wait.UntilAsync(() => !HasLocalRecords("history"));
        Flights.AssertSame(await ReadAsync("history"));
        await RunAsync("restore", tierUrl, "--rename", "history=from-tier", "--execute");
        Flights.AssertSame(await ReadAsync("from-tier"));
    }

    /// <summary>Checks that a backup of a topic restores all flights.</summary>
    public async Task CheckBackupAsync(string url, string topic)
    {
        await RunAsync("backup", "create", url, "--topics", topic);
        await RunAsync("backup", "verify", url);
        await RunAsync("restore", url, "--rename", $"{topic}=restored", "--execute");
        Flights.AssertSame(await ReadAsync("restored"));
    }

    private Task<string> StartAsync(string program, string[] arguments, string? input) => Shell.RunAsync(
        program, arguments, input, TimeSpan.FromMinutes(5), new Dictionary<string, string>(Login)
        {
            ["KRAFTSHARP_DATA"] = PathOf(),
            ["KRAFTSHARP_BOOTSTRAP"] = Bootstrap,
            ["KRAFTSHARP_COMMAND_CONFIG"] = File.Exists(ClientConfig) ? ClientConfig : "",
        });

    private bool HasLocalRecords(string topic) => Enumerable.Range(1, nodes)
        .SelectMany(node => Directory.GetDirectories(PathOf($"{node}"), $"{topic}-*"))
        .SelectMany(folder => new DirectoryInfo(folder).GetFiles("*.log"))
        .Any(file => file.Exists && file.Length > 0);

    protected override async Task UpAsync()
    {
        await File.WriteAllTextAsync(PathOf("settings"), Configs);
        await RunAsync(
            "dev", "up", "--secure", "--nodes", $"{nodes}", "--config", PathOf("settings"), "--timeout", "240",
            "--port-base", $"{PortBase}", "--controller-port-base", $"{PortBase + 1}", "--port-step", $"{PortStep}");
    }

    protected override Task DownAsync() => RunAsync("dev", "down");
}
