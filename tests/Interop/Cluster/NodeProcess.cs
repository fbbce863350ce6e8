using System.Collections.Concurrent;
using System.Diagnostics;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Cluster;

/// <summary>One node as a process, which can be killed and started again.</summary>
/// <param name="config">The file of its properties.</param>
/// <param name="directory">Its first log directory.</param>
internal sealed class NodeProcess(string config, string directory, string clusterId)
{
    private const string ReadyLine = "Kafka Server started";

    private Process? _process;

    /// <summary>Formats the storage if it is new, starts the node, and waits until it serves clients.</summary>
    public async Task StartAsync()
    {
        if (_process is { HasExited: false })
        {
            return;
        }

        if (!File.Exists(Path.Combine(directory, "meta.properties")))
        {
            await Shell.RunAsync(
                "dotnet", [BuiltTool.Assembly, "storage", "format", "--cluster-id", clusterId, "--config", config]);
        }

        ConcurrentQueue<string> output = [];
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

    private static bool IsReadyLine(string line) => line.Contains(ReadyLine, StringComparison.Ordinal);

    private Process Launch(ConcurrentQueue<string> output)
    {
        Process process = Process.Start(
            new ProcessStartInfo("dotnet", [BuiltTool.Assembly, "server", "--config", config])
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
