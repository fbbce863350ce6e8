using System.Diagnostics;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Platforms;

/// <summary>A node as a process under the workload: two kills and an orderly stop. On Windows, a scanner holds its
/// files meanwhile.</summary>
internal sealed class NodeStep(Tool tool)
{
    private const string Log = "node.log";

    private readonly int[] _ports = Ports.Consecutive(2);
    private readonly TaskCompletionSource _endedByItself = new();
    private Process? _node;
    private Task _output = Task.CompletedTask;
    private volatile bool _isEnding;

    private string Address => $"127.0.0.1:{_ports[0]}";

    public async Task<string> RunAsync()
    {
        Task<string> scenario = RunScenarioAsync();
        await await Task.WhenAny(scenario, _endedByItself.Task);
        return await scenario;
    }

    private async Task<string> RunScenarioAsync()
    {
        await StartAsync();
        using CancellationTokenSource stop = new();
        Task<int> scanner = OperatingSystem.IsWindows()
            ? Task.Run(() => Scanner.RunAsync("data", stop.Token))
            : Task.FromResult(0);
        Workload workload = new(Address);
        await workload.RunAsync(KillAndStartAsync, StopAndStartAsync, KillAndStartAsync);
        if (OperatingSystem.IsWindows())
        {
            // Its folder would be that of another topic, whose records must stay.
            KafkaException refusal = await Assert.ThrowsAsync<KafkaException>(
                () => workload.CreateAsync(Workload.Kept.ToUpperInvariant(), "delete", retentionBytes: -1));
            Assert.Equal(ErrorCode.InvalidTopic, refusal.Code);
            await CheckClosedPipeAsync();
        }

        string records = await workload.VerifyAsync();
        await StopAsync();
        await stop.CancelAsync();
        int held = await scanner;
        Assert.Equal(OperatingSystem.IsWindows(), held > 0);
        return $"2 kills, 2 stops, {records}{(held > 0 ? $"; a scanner held files {held} times" : "")}";
    }

    private async Task CheckClosedPipeAsync()
    {
        Process consume = tool.Start("consume", Workload.Kept, "--from-beginning", "-b", Address);
        Assert.Contains("Grüße", await consume.StandardOutput.ReadLineAsync());
        consume.StandardOutput.Dispose();
        await consume.WaitForExitAsync();
    }

    private async Task StartAsync()
    {
        Dictionary<string, string> properties = new(Workload.NodeProperties)
        {
            ["listeners"] = $"PLAINTEXT://{Address},CONTROLLER://127.0.0.1:{_ports[1]}",
            ["log.dirs"] = Path.GetFullPath("data"),
            ["kraftsharp.admin.listeners"] = "",
            ["schema.registry.listeners"] = "",
        };
        _isEnding = false;
        _node = tool.Start(
            ["server", .. properties.SelectMany(one => new[] { "--override", $"{one.Key}={one.Value}" })]);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _output = FollowAsync(_node, started);
        await started.Task;
    }

    private async Task FollowAsync(Process node, TaskCompletionSource started)
    {
        await using (StreamWriter log = new(Log, append: true) { AutoFlush = true })
        {
            while (await node.StandardOutput.ReadLineAsync() is { } line)
            {
                await log.WriteLineAsync(line);
                if (line.Contains("Kafka Server started", StringComparison.Ordinal))
                {
                    started.SetResult();
                }
            }
        }

        await node.WaitForExitAsync();
        if (!_isEnding)
        {
            _endedByItself.TrySetException(
                new InvalidOperationException($"the node ended by itself with {node.ExitCode}; see {Log}"));
        }
    }

    private async Task KillAndStartAsync()
    {
        Progress.Say("killing the node");
        _isEnding = true;
        _node!.Kill();
        await _output;
        await StartAsync();
    }

    private async Task StopAndStartAsync()
    {
        await StopAsync();
        await StartAsync();
    }

    private async Task StopAsync()
    {
        Progress.Say("stopping the node");
        _isEnding = true;
        Assert.True(StopRequest.TrySend(_node!.Id));
        await _output;
        Assert.Equal((0, true), (_node.ExitCode, File.Exists("data/.kafka_cleanshutdown")));
    }
}
