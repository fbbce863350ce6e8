using System.Collections.Concurrent;
using System.Diagnostics;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>One node as a process, which can be killed and started again.</summary>
/// <param name="config">The file of its properties.</param>
/// <param name="directory">Its first log directory.</param>
/// <param name="clusterId">Null for a node that is not formatted, as with ZooKeeper.</param>
internal sealed class NodeProcess(string config, string directory, string? clusterId)
{
    public const string KRaftReadyLine = "Kafka Server started";

    private Process? _process;

    /// <summary>The class path of Apache Kafka if the next start runs that instead, or null.</summary>
    public string? KafkaJars { get; set; }

    public string KafkaClass { get; init; } = "kafka.Kafka";

    public string ReadyLine { get; init; } = KRaftReadyLine;

    /// <summary>A native binary that runs in place of the built tool, or null.</summary>
    public string? NativeBinary { get; init; }

    /// <summary>The log output since the last start.</summary>
    public ConcurrentQueue<string> Output { get; private set; } = [];

    /// <summary>Formats the storage if it is new, starts the node, and waits until it serves clients.</summary>
    public async Task StartAsync()
    {
        if (_process is { HasExited: false })
        {
            return;
        }

        if (clusterId is not null && !File.Exists(Path.Combine(directory, "meta.properties")))
        {
            string[] tool = Command("kafka.tools.StorageTool", "storage");
            await Shell.RunAsync(tool[0], [.. tool[1..], "format", "--cluster-id", clusterId, "--config", config]);
        }

        ConcurrentQueue<string> output = Output = [];
        Process process = _process = Launch(output);
        await Wait.UntilAsync(() => process.HasExited || output.Any(IsReadyLine), () => string.Join('\n', output));
        if (process.HasExited)
        {
            await process.WaitForExitAsync(); // for the rest of the output
            Assert.Fail($"the node of {config} did not start:\n{string.Join('\n', output)}");
        }
    }

    /// <summary>Sends SIGKILL, and waits until the process is gone.</summary>
    public async Task KillAsync()
    {
        using Process? process = _process;
        _process = null;
        if (process is not null)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    /// <summary>Sends SIGTERM, and waits until the process is gone.</summary>
    public async Task StopAsync()
    {
        await SignalAsync("TERM");
        await _process!.WaitForExitAsync().WaitAsync(Wait.Timeout);
        await KillAsync();
    }

    public Task SignalAsync(string name) => Shell.RunAsync("bash", ["-c", $"kill -{name} {_process!.Id}"]);

    private bool IsReadyLine(string line) => line.Contains(ReadyLine, StringComparison.Ordinal);

    private string[] Command(string kafkaClass, params string[] ownCommand) => KafkaJars is null
        ? [.. NativeBinary is null ? ["dotnet", BuiltTool.Assembly] : new[] { NativeBinary }, .. ownCommand]
        :
        [
            "java", "-Xmx400M", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", KafkaJars,
            $"-Dlog4j2.configurationFile={Repository.PathOf("scripts", "lib", "log4j2.properties")}", kafkaClass,
        ];

    private Process Launch(ConcurrentQueue<string> output)
    {
        string[] server = Command(KafkaClass, "server", "--config");
        Process process = Process.Start(
            new ProcessStartInfo(server[0], [.. server[1..], config])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                WorkingDirectory = Repository.Root,
            })!;
        process.OutputDataReceived += (_, line) => output.Enqueue(line.Data ?? "");
        process.ErrorDataReceived += (_, line) => output.Enqueue(line.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }
}
