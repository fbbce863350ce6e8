using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>One cluster of the report, run by scripts/cluster.sh.</summary>
/// <param name="flags">Further options of <c>cluster.sh up</c>.</param>
internal sealed class Side(string name, string script, string data, int portBase, params string[] flags)
{
    private const int PortStep = 10;
    private const string Flush = "log.flush.interval.messages";

    private bool _isSecure;

    public string Name => name;

    public string Data => data;

    /// <summary>The arguments before each command, for a program that stands in for the script.</summary>
    public string[] Prefix { get; init; } = [];

    public bool IsKafka => flags.Contains("--kafka");

    public int Nodes { get; private set; }

    public bool Flushes { get; private set; }

    public string Servers =>
        string.Join(',', Enumerable.Range(1, Nodes).Select(id => $"127.0.0.1:{portBase + (id * PortStep)}"));

    public int[] Pids => [.. Enumerable.Range(1, Nodes).Select(PidOf)];

    public static string Row(int nodes, string load) => $"{(nodes == 1 ? "One node" : "Three nodes")}, {load}";

    /// <param name="kind">"properties" for the form of Java and our client, or "conf" for that of librdkafka.</param>
    public Dictionary<string, string> ConfigOf(string user, string kind = "properties") => _isSecure
        ? new(PropertyFile.Parse(File.ReadAllText(Path.Combine(data, $"security/{user}.{kind}"))))
        : new() { ["bootstrap.servers"] = Servers };

    public KafkaAdmin OpenAdmin() => KafkaAdmin.Create(AdminOptions.FromProperties(ConfigOf("admin")));

    public int PidOf(int node) =>
        int.Parse(File.ReadAllText(Path.Combine(data, $"{node}.pid")), CultureInfo.InvariantCulture);

    public Task UpAsync(int nodes, params string[] options) => UpAsync(nodes, [], options);

    /// <param name="configs">Further lines of server.properties.</param>
    public async Task UpAsync(int nodes, string[] configs, string[] options)
    {
        Nodes = nodes;
        _isSecure = options.Contains("--secure");
        Flushes = !IsKafka;

        // Each run deletes its topic. With Kafka's delay of a minute, the files would fill the page cache.
        string config = data + ".properties";
        await File.WriteAllLinesAsync(
            config,
            ["log.segment.delete.delay.ms=100", IsKafka ? "log.initial.task.delay.ms=1000" : $"{Flush}=1", .. configs]);
        await RunScriptAsync(
        [
            "up", "--fresh", "--nodes", $"{nodes}", "--config", config, "--port-step", $"{PortStep}",
            "--port-base", $"{portBase}", "--controller-port-base", $"{portBase + 1}", .. flags, .. options,
        ]);
    }

    /// <summary>Restarts a node with further lines of server.properties.</summary>
    public async Task RestartAsync(int node, params string[] configs)
    {
        await RunScriptAsync(["stop", $"{node}"]);
        await File.AppendAllLinesAsync(Path.Combine(data, $"{node}.properties"), configs);
        await RunScriptAsync(["start", $"{node}"]);
    }

    /// <summary>Lets the running nodes flush each record, or none.</summary>
    public async Task SetFlushAsync(bool flushes)
    {
        if (flushes != Flushes)
        {
            Flushes = flushes;
            await using KafkaAdmin admin = OpenAdmin();
            await admin.Configs.AlterAsync(
                ConfigResource.AllBrokers, [ConfigChange.Set(Flush, $"{(flushes ? 1 : long.MaxValue)}")]);
            await Task.Delay(TimeSpan.FromSeconds(0.3)); // for the nodes to apply it to their logs
        }
    }

    public Task DownAsync() => RunScriptAsync(["down"]);

    /// <summary>Runs a load of <see cref="LoadCommand"/> against this cluster.</summary>
    public Task<JsonObject> LoadAsync(string load, params string[] options)
    {
        // The loads that kill nodes call cluster.sh without --data.
        Environment.SetEnvironmentVariable("KRAFTSHARP_DATA", data);
        return LoadCommand.MeasureAsync(
        [
            load, "--servers", Servers, "--replicas", $"{Nodes}", "--pids", string.Join(',', Pids),
            "--control", script, "--pid-file", Path.Combine(data, "1.pid"), .. options,
        ]);
    }

    public Task<JsonObject> WriteAsync(string topic, int megabytes, int batchBytes) =>
        LoadAsync("produce", "--topic", topic, "--record", "1000", "--batch", $"{batchBytes}", "--mb", $"{megabytes}");

    /// <summary>Asks our first node for its metrics, which starts its web server.</summary>
    public async Task ReadMetricsAsync()
    {
        if (!IsKafka)
        {
            using HttpClient http = new();
            await http.GetStringAsync(new Uri($"http://127.0.0.1:{portBase + PortStep + 2}/metrics"));
        }
    }

    /// <summary>Creates a topic whose followers fetch already: Kafka's can back off for a second at first.</summary>
    public async Task<string> CreateTopicAsync() =>
        (string)(await LoadAsync("produce", "--mb", "1", "--batch", "65536"))["topic"]!;

    /// <summary>Deletes a topic, and waits so that the removal of its files is not part of the next run.</summary>
    public async Task DeleteTopicAsync(string topic)
    {
        await using KafkaAdmin admin = OpenAdmin();
        await admin.Topics.DeleteAsync([topic]);
        await Task.Delay(TimeSpan.FromSeconds(0.6));
    }

    public async Task RunScriptAsync(string[] arguments)
    {
        using Process command = Process.Start(new ProcessStartInfo(script, [.. Prefix, .. arguments, "--data", data])
        {
            RedirectStandardOutput = true,
        })!;
        await command.WaitForExitAsync();
        if (command.ExitCode != 0)
        {
            throw new IOException($"{name}: cluster.sh {arguments[0]} exited with {command.ExitCode}");
        }
    }
}
