using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Native;

/// <summary>Nodes of the native binary with TLS, logins and a registry. The same binary is their tool.</summary>
internal sealed class NativeCluster(string binary, int nodes, StoreServer store, string tier) : LocalNodes
{
    public string ClientConfig => PathOf("security", "admin.properties");

    protected override int NodeCount => nodes;

    // The first node that starts gets the registry's port.
    protected override string Configs => $"""
        schema.registry.optional.listeners=http://127.0.0.1:{SparePort}
        remote.log.storage.system.enable=true
        kraftsharp.remote.storage.url={store.Url}/{tier}
        remote.log.metadata.topic.replication.factor={nodes}
        remote.log.manager.task.interval.ms=500
        log.retention.check.interval.ms=500
        """;

    public Task<string> RunAsync(params string[] arguments) => PipeAsync(null, arguments);

    public Task<string> PipeAsync(string? input, params string[] arguments) => Shell.RunAsync(
        binary, arguments, input, TimeSpan.FromMinutes(5), new Dictionary<string, string>(store.Variables)
        {
            ["KRAFTSHARP_DATA"] = PathOf(),
            ["KRAFTSHARP_BOOTSTRAP"] = Bootstrap,
            ["KRAFTSHARP_COMMAND_CONFIG"] = File.Exists(ClientConfig) ? ClientConfig : "",
        });

    public async Task<string[]> ReadAsync(string topic, string format = "%k\\t%s\\n") =>
        (await RunAsync("consume", topic, "--from-beginning", "--until-end", "--format", format))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public bool HasLocalRecords(string topic) => Enumerable.Range(1, nodes)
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
