using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>A distributed worker of Kafka Connect with exactly-once sources (KIP-618).</summary>
internal abstract class ConnectApplication(string name, Workbench bench) : Application(name, bench)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private readonly string _url = $"http://127.0.0.1:{bench.TakePort()}";
    private bool _hasMoved;

    public override async Task StartAsync(string bootstrap)
    {
        string file = Path.Combine(Folder, "worker.properties");
        await File.WriteAllTextAsync(file, $"""
            bootstrap.servers={bootstrap}
            listeners={_url}
            group.id={Name}
            config.storage.topic={Name}-configs
            offset.storage.topic={Name}-offsets
            status.storage.topic={Name}-status
            offset.storage.partitions=3
            status.storage.partitions=1
            offset.flush.interval.ms=2000
            exactly.once.source.support=enabled
            consumer.isolation.level=read_committed
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            plugin.discovery=service_load
            """);
        Jvm.Start("org.apache.kafka.connect.cli.ConnectDistributed", file);
        await Workbench.UntilAsync(() => FindErrorAsync(Http.GetAsync(new Uri($"{_url}/health"))));
        foreach ((string connector, Dictionary<string, string> config) in Connectors(bootstrap))
        {
            await (_hasMoved
                ? FollowAsync("/resume", connector)
                : Workbench.UntilAsync(
                    () => FindErrorAsync(Http.PutAsJsonAsync($"{_url}/connectors/{connector}/config", config))));
        }
    }

    public override async Task LeaveAsync(string nextBootstrap)
    {
        foreach ((string connector, Dictionary<string, string> config) in Connectors(nextBootstrap))
        {
            await FollowAsync("/stop", connector);
            foreach (string key in config.Keys.Where(key => config[key] == nextBootstrap))
            {
                await FollowAsync("PATCH", connector, ("KEY", key), ("NEW", nextBootstrap));
            }
        }

        _hasMoved = true;
        await base.LeaveAsync(nextBootstrap);
    }

    public override async Task CheckAliveAsync()
    {
        await base.CheckAliveAsync();
        JsonObject all = (await Http.GetFromJsonAsync<JsonObject>($"{_url}/connectors?expand=status"))!;
        foreach (JsonNode? task in all.SelectMany(connector => connector.Value!["status"]!["tasks"]!.AsArray()))
        {
            Assert.True($"{task!["state"]}" != "FAILED", $"a task of {Name} has failed: {task["trace"]}");
        }
    }

    /// <summary>Returns the configs by the connectors' names.</summary>
    protected abstract Dictionary<string, Dictionary<string, string>> Connectors(string bootstrap);

    private Task<string> FollowAsync(string words, string connector, params (string, string)[] variables) =>
        Bench.FollowAsync(words, [("CONNECTOR", $"{_url}/connectors/{connector}"), .. variables]);

    private async Task<string?> FindErrorAsync(Task<HttpResponseMessage> call)
    {
        try
        {
            using HttpResponseMessage response = await call;
            return response.IsSuccessStatusCode ? null : $"{Name}: {await response.Content.ReadAsStringAsync()}";
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            Jvm.CheckAlive();
            return $"{Name}: {error.Message}";
        }
    }
}
