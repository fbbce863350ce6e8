using System.Diagnostics;
using KRaftSharp.Benchmarks.Quorum;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Nodes with tiered storage in child processes on loopback. Node 1 is the only controller.</summary>
internal sealed class TieredCluster : IDisposable
{
    private const int PortsPerNode = 3;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kraftsharp-tiered-");
    private readonly Dictionary<int, Process> _processes = [];
    private readonly string[] _tool;
    private readonly int[] _ports;

    public TieredCluster(TieredOptions options, int nodes = 1)
    {
        _tool = options.Tool;
        _ports = options.Number("--port", 0) is > 0 and int first
            ? [.. Enumerable.Range(first, nodes * PortsPerNode)]
            : FreePorts.Take(nodes * PortsPerNode);
        Variables = new(options.Server?.Variables ?? new Dictionary<string, string>());
        StoreUrl = options.Server is { } server
            ? $"{server.Url.TrimEnd('/')}/{_directory.Name}"
            : new Uri(_directory.CreateSubdirectory("tier").FullName).AbsoluteUri;
    }

    /// <summary>The store, with a prefix of this cluster's own.</summary>
    public string StoreUrl { get; }

    /// <summary>More lines for the properties of each node that starts from now on.</summary>
    public List<string> Properties { get; } = [];

    /// <summary>The environment variables for each node that starts from now on.</summary>
    public Dictionary<string, string> Variables { get; }

    public int PortOf(int node) => _ports[(node - 1) * PortsPerNode];

    public int AdminPortOf(int node) => _ports[((node - 1) * PortsPerNode) + 1];

    public string AddressOf(int node) => $"127.0.0.1:{PortOf(node)}";

    public string DataOf(int node) => Path.Combine(_directory.FullName, $"data-{node}");

    /// <summary>Returns a running node's process with current values.</summary>
    public Process ProcessOf(int node)
    {
        _processes[node].Refresh();
        return _processes[node];
    }

    /// <summary>Starts a node, and returns the time until it served. Its first start formats its folder before.
    /// </summary>
    public async Task<TimeSpan> StartAsync(int node = 1)
    {
        string file = Path.Combine(_directory.FullName, $"{node}.properties");
        await File.WriteAllLinesAsync(file, [.. PropertiesOf(node), .. Properties]);
        if (!Directory.Exists(DataOf(node)))
        {
            using Process format = Run("storage", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qk", "-c", file);
            await format.WaitForExitAsync();
        }

        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Stopwatch clock = Stopwatch.StartNew();
        Process process = _processes[node] = Run("server", "-c", file);
        process.OutputDataReceived += (_, line) => OnLogLine(node, line.Data, started);
        process.BeginOutputReadLine();
        await started.Task.WaitAsync(TimeSpan.FromMinutes(2));
        return clock.Elapsed;
    }

    /// <summary>Stops a node with SIGTERM, and waits for its end.</summary>
    public async Task StopAsync(int node = 1)
    {
        _processes.Remove(node, out Process? process);
        using (process)
        using (Process.Start("bash", ["-c", $"kill {process!.Id}"]))
        {
            await process.WaitForExitAsync();
        }
    }

    public void Dispose()
    {
        foreach (Process process in _processes.Values)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        _directory.Delete(recursive: true);
    }

    private static void OnLogLine(int node, string? line, TaskCompletionSource started)
    {
        if (line is null)
        {
            started.TrySetException(new IOException($"node {node} ended before it served"));
        }
        else if (line.Contains("Kafka Server started", StringComparison.Ordinal))
        {
            started.TrySetResult();
        }
        else if (line.Contains(" ERROR ", StringComparison.Ordinal))
        {
            Console.Error.WriteLine(line);
        }
    }

    private string[] PropertiesOf(int node) =>
    [
        $"node.id={node}", node == 1 ? "process.roles=broker,controller" : "process.roles=broker",
        "controller.listener.names=CONTROLLER", $"controller.quorum.voters=1@127.0.0.1:{_ports[2]}",
        $"listeners=PLAINTEXT://{AddressOf(node)}{(node == 1 ? $",CONTROLLER://127.0.0.1:{_ports[2]}" : "")}",
        $"kraftsharp.admin.listeners=http://127.0.0.1:{AdminPortOf(node)}", $"log.dirs={DataOf(node)}",
        "remote.log.storage.system.enable=true", $"kraftsharp.remote.storage.url={StoreUrl}",
        "rlmm.config.remote.log.metadata.topic.replication.factor=1",
        "rlmm.config.remote.log.metadata.topic.min.isr=1", "remote.log.manager.task.interval.ms=200",
        "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=200", "log.segment.delete.delay.ms=100",
    ];

    private Process Run(params string[] arguments)
    {
        ProcessStartInfo start = new(_tool[0], [.. _tool[1..], .. arguments]) { RedirectStandardOutput = true };
        foreach ((string name, string value) in Variables)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }
}
