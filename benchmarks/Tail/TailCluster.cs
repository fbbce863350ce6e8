using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Benchmarks.Tail;

/// <summary>Three nodes, and the work that runs beside the measured records in each case.</summary>
/// <param name="members">The script that runs the members of a group.</param>
/// <param name="load">The options of each load.</param>
internal sealed class TailCluster(
    Side side, string data, int port, string members, LoadProcess generator, string[] load)
{
    public static readonly string[] Cases = ["alone", "roll", "cleaner", "search", "restart", "rebalance"];

    private const int WarmupSeconds = 2;
    private const int FirstAdminPort = 12;

    public string Name => side.Name;

    /// <summary>Runs a program, and returns its output. Cancellation ends it.</summary>
    public static async Task<string> RunAsync(string program, string[] arguments, CancellationToken stop = default)
    {
        using Process process =
            Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        await using CancellationTokenRegistration kill = stop.Register(process.Kill);
        string output = await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode == 0 || stop.IsCancellationRequested
            ? output
            : throw new IOException($"{program} exited with {process.ExitCode}");
    }

    public Task UpAsync() => side.UpAsync(3);

    /// <summary>Returns the function that runs a round of a case.</summary>
    public Func<int, Task<JsonObject>> RunOf(string name) => async round =>
    {
        string topic = $"{name}-{round}";
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = side.Servers });
        await PrepareAsync(admin, name, topic, round);
        await RunAsync("sync", ["-f", data]);
        using CancellationTokenSource ended = new();
        Task<JsonObject> measuring = LoadAsync(
            name == "restart" ? "producer" : "latency",
            ["--topic", topic, "--record", "1000", "--warmup", $"{WarmupSeconds}", .. load]);
        await Task.Delay(TimeSpan.FromSeconds(WarmupSeconds + 1));
        Task beside = name switch
        {
            "cleaner" => admin.Configs.AlterAsync(
                ConfigResource.Topic($"{topic}-keys"), [ConfigChange.Set("cleanup.policy", "compact")]),
            "search" => SearchAsync(measuring),
            "restart" => RestartAsync(),

            // The first round creates the group's topic, which has 2,000 partitions, so it runs to its end.
            "rebalance" => RunAsync(
                "python3",
                [members, "--seed", side.Servers.Split(',')[0], "--protocol", "classic", "--topic", "members"],
                round == 0 ? CancellationToken.None : ended.Token),
            _ => Task.CompletedTask,
        };
        JsonObject result = await measuring;
        await ended.CancelAsync();
        await beside;
        return result;
    };

    private static Task CreateAsync(KafkaAdmin admin, string topic, int partitions, int segmentBytes) =>
        admin.Topics.CreateAsync(new NewTopic(topic)
        {
            Partitions = partitions,
            ReplicationFactor = 3,
            Configs = new Dictionary<string, string> { ["segment.bytes"] = $"{segmentBytes}" },
        });

    private async Task PrepareAsync(KafkaAdmin admin, string name, string topic, int round)
    {
        await CreateAsync(admin, topic, 6, name == "roll" ? 1 << 20 : 1 << 30);
        if (name == "search" && round == 0)
        {
            await LoadAsync("produce", ["--topic", "large", "--batch", "65536", "--mb", "600"]);
        }
        else if (name == "cleaner")
        {
            await CreateAsync(admin, $"{topic}-keys", 1, 8_000_000);
            await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = side.Servers });
            byte[] value = new byte[100];
            for (int i = 0; i < 300_000; i++)
            {
                await producer.PostAsync(
                    new() { Topic = $"{topic}-keys", Key = Encoding.UTF8.GetBytes($"{i % 100_000}"), Value = value });
            }
        }
    }

    private Task<JsonObject> LoadAsync(string kind, string[] options) =>
        generator.MeasureAsync([kind, "--servers", side.Servers, .. options]);

    private async Task RestartAsync()
    {
        await side.RunScriptAsync(["stop", "3"]);
        await side.RunScriptAsync(["start", "3"]);
    }

    private async Task SearchAsync(Task measuring)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        Uri search = new($"http://127.0.0.1:{port + FirstAdminPort}/v1/topics/large/search?text=needle&limit=0");
        while (!measuring.IsCompleted)
        {
            await http.GetStringAsync(search);
        }
    }
}
