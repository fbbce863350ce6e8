using System.Text.Json;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Runs <c>kraftsharp mirror</c> against a cluster, with files in a folder of its own.</summary>
internal sealed class MirrorTool(KafkaTestCluster cluster) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-mirror-").FullName;

    /// <summary>The file for <c>--command-config</c>, or null.</summary>
    public string? CommandConfig { get; set; }

    public string PathOf(string name) => Portable.Slashes(Path.Combine(_folder, name));

    /// <summary>Writes a file as Notepad does, and returns its path.</summary>
    public string Write(string text)
    {
        string path = PathOf(Guid.NewGuid().ToString("N"));
        File.WriteAllText(path, '\uFEFF' + text.ReplaceLineEndings("\r\n"));
        return path;
    }

    public string Write(Dictionary<string, string> properties) =>
        Write(string.Concat(properties.Select(one => $"{one.Key}={one.Value.ReplaceLineEndings("\\n")}\n")));

    public Task<ToolRun> RunAsync(string line) => ToolCluster.RunAsync(
        ["mirror", .. line.Split(' '), .. CommandConfig is null ? [] : new[] { "--command-config", CommandConfig }],
        cluster.BootstrapServers, "", terminalWidth: null);

    /// <summary>Runs a command that must succeed, however slow the machine is.</summary>
    public async Task<ToolRun> DoAsync(string line)
    {
        ToolRun run = await RunAsync($"{line} --timeout-ms 60000");
        Assert.True(run.Code == 0, $"{line}: {run.Error}");
        return run;
    }

    public async Task RefusesAsync(string line, params string[] words)
    {
        ToolRun run = await RunAsync(line);
        Assert.True(run.Code == 1, $"{line}: code {run.Code}: {run.Output}{run.Error}");
        Assert.All(words, word => Assert.Contains(word, run.Error));
    }

    /// <summary>Waits until a topic has a state, no known lag and these words in its reason.</summary>
    public async Task ShowsAsync(string mirror, string topic, string state, string reason = "")
    {
        ToolRun? run = null;
        await Wait.UntilAsync(
            async () => (run = await RunAsync($"status {mirror} --output json")).Code == 0
                && run.Json.GetProperty("topics").EnumerateArray().Any(IsMet),
            () => $"{topic} is not {state}: {run?.Output}{run?.Error}");

        bool IsMet(JsonElement row) => $"{row.GetProperty("topic")} {row.GetProperty("state")}" == $"{topic} {state}"
            && row.GetProperty("lag").GetInt64() == (state is "stopped" or "unreachable" ? -1 : 0)
            && $"{row.GetProperty("reason")}".Contains(reason);
    }

    /// <summary>Waits until a topic is here with this number of records.</summary>
    public async Task HasAsync(string mirror, string topic, int records)
    {
        await ShowsAsync(mirror, topic, "mirroring");
        await Wait.UntilAsync(async () => (await cluster.ReadAllAsync(topic)).Count == records);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
