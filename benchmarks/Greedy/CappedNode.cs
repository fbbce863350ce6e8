using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Benchmarks.Quorum;

namespace KRaftSharp.Benchmarks.Greedy;

/// <summary>A node in a child process on loopback, with a limit for its heap.</summary>
/// <param name="heapMegabytes">In a container of 1 GB, .NET takes 768.</param>
internal sealed class CappedNode(int heapMegabytes) : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kraftsharp-greedy-");
    private readonly int[] _ports = FreePorts.Take(4);
    private Process? _process;
    private int _fencings;
    private int _failedAllocations;

    public int AdminPort => _ports[2];

    public int RegistryPort => _ports[3];

    public int Fencings => _fencings;

    public int FailedAllocations => _failedAllocations;

    public bool IsAlive => _process is { HasExited: false };

    public double CpuSeconds => Read(static process => process.TotalProcessorTime.TotalSeconds);

    public double PeakMegabytes => Read(static process => process.PeakWorkingSet64 >> 20);

    /// <param name="tool">The command of the tool, with its leading arguments.</param>
    public async Task StartAsync(string[] tool, bool servesHttp = false)
    {
        string file = Path.Combine(_directory.FullName, "server.properties");
        await File.WriteAllLinesAsync(file,
        [
            "process.roles=broker,controller", "node.id=1", "controller.listener.names=CONTROLLER",
            $"controller.quorum.voters=1@127.0.0.1:{_ports[1]}", $"log.dirs={_directory.FullName}/data",
            $"listeners=PLAINTEXT://127.0.0.1:{_ports[0]},CONTROLLER://127.0.0.1:{_ports[1]}",
            "auto.create.topics.enable=false",
            servesHttp ? $"kraftsharp.admin.listeners=http://127.0.0.1:{AdminPort}" : "",
            servesHttp ? $"schema.registry.listeners=http://127.0.0.1:{RegistryPort}" : "",
        ]);
        using Process format = Run(tool, "storage", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qk", "-c", file);
        await format.WaitForExitAsync();
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _process = Run(tool, "server", "-c", file);
        _process.OutputDataReceived += (_, line) => OnLogLine(line.Data, started);
        _process.BeginOutputReadLine();
        await started.Task.WaitAsync(TimeSpan.FromMinutes(2));
    }

    public Socket Connect(bool toController = false)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            ReceiveTimeout = 60_000,
        };
        socket.Connect(IPAddress.Loopback, _ports[toController ? 1 : 0]);
        return socket;
    }

    /// <summary>Keeps the rest of a greedy client's work out of the next measurement.</summary>
    public void WaitUntilIdle()
    {
        double before = double.MinValue;
        for (int i = 0; i < 100 && CpuSeconds - before > 0.03; i++)
        {
            before = CpuSeconds;
            Thread.Sleep(200);
        }
    }

    public void Dispose()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
        _process?.Dispose();
        _directory.Delete(recursive: true);
    }

    private Process Run(string[] tool, params string[] arguments) => Process.Start(
        new ProcessStartInfo(tool[0], [.. tool[1..], .. arguments])
        {
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = $"0x{(long)heapMegabytes << 20:X}" },
        })!;

    private void OnLogLine(string? line, TaskCompletionSource started)
    {
        if (line is null)
        {
            started.TrySetException(new IOException("the node ended before it served"));
        }
        else if (line.Contains("Kafka Server started", StringComparison.Ordinal))
        {
            started.TrySetResult();
        }
        else if (started.Task.IsCompleted && line.Contains(" fenc", StringComparison.Ordinal))
        {
            _fencings++;
            Console.Error.WriteLine(line);
        }
        else if (line.Contains(nameof(OutOfMemoryException), StringComparison.Ordinal) && _failedAllocations++ < 3)
        {
            Console.Error.WriteLine(line);
        }
    }

    private double Read(Func<Process, double> value)
    {
        _process!.Refresh();
        return IsAlive ? value(_process) : throw new IOException($"the node ended with code {_process.ExitCode}");
    }
}
