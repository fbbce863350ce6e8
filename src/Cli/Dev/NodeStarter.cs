using System.Diagnostics;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Output;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Cli.Dev;

/// <summary>The options of the commands that start nodes.</summary>
/// <param name="Release">The release for which new data is formatted; null for the latest.</param>
internal sealed record StartOptions(TimeSpan Timeout, string? Release, bool UsesKafka);

/// <summary>Formats and starts nodes, and waits until they serve.</summary>
internal sealed partial class NodeStarter(DevContext context, StartOptions options)
{
    // A process that has just died may keep its ports for a moment.
    private static readonly TimeSpan PortWait = TimeSpan.FromSeconds(5);

    // Linux keeps the port of a closed connection for another minute.
    private static readonly TimeSpan ClosedPortWait = TimeSpan.FromSeconds(70);
    private static readonly TimeSpan RelaunchBackoff = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> _warned = [];

    /// <exception cref="DevException">Another program keeps a port of a node.</exception>
    public async Task RequireFreePortsAsync(NodeFiles[] nodes)
    {
        foreach (NodeFiles node in nodes)
        {
            foreach (int port in node.Ports)
            {
                if (!await context.WaitAsync(() => !IsKept(port), PortWait))
                {
                    throw PortError(node, port);
                }
            }
        }
    }

    /// <summary>Starts all nodes before it waits for any, because they need each other.</summary>
    public async Task StartAsync(NodeFiles[] nodes)
    {
        NodeProgram program = options.UsesKafka || context.Folder.RunsKafka.IsSet
            ? NodeProgram.OfKafka()
            : NodeProgram.OfThisTool();
        new ClusterFaults(context).Prepare();
        List<NodeLaunch> launches = [];
        foreach (NodeFiles node in nodes)
        {
            FormatIfNew(node, program);
            context.Cancellation.ThrowIfCancellationRequested();
            launches.Add(new NodeLaunch(node, program, context.Processes));
        }

        foreach (NodeLaunch launch in launches)
        {
            await WaitUntilReadyAsync(launch, program);
        }
    }

    // True if another program holds the port. On Linux, a busy port without an owner belongs to a closed connection,
    // and becomes free by itself. Other systems may not tell the owner, so there every busy port counts.
    private static bool IsKept(int port) =>
        !LocalPorts.IsFree(port) && (!OperatingSystem.IsLinux() || PortOwner.Find(port) is not null);

    private static DevException PortError(NodeFiles node, int port) => new(
        $"node {node.Id}: port {port} is in use by {PortOwner.Find(port) ?? "another process"}: stop it, or choose "
        + "other ports for a new cluster with --port-base");

    [GeneratedRegex("(address|port) ?(is|already) ?in ?use", RegexOptions.IgnoreCase)]
    private static partial Regex PortInUse();

    private void FormatIfNew(NodeFiles node, NodeProgram program)
    {
        if (node.IsFormatted)
        {
            return;
        }

        string[] release = options.Release is null ? [] : ["--release-version", options.Release];
        (bool isOk, string output) = Programs.Run(
        [
            .. program.Storage, "format", "--cluster-id", File.ReadAllText(context.Folder.ClusterIdFile).Trim(),
            "--config", node.Config, .. release,
        ]);
        File.WriteAllText(node.FormatLog, output);
        DevException.ThrowIf(!isOk, $"node {node.Id}: formatting failed: {output.TrimEnd().Split('\n')[^1]}");
    }

    /// <summary>
    /// Waits until a node is ready. If the node fails because an outgoing connection of another program has taken its
    /// port, this starts it again.
    /// </summary>
    private async Task WaitUntilReadyAsync(NodeLaunch launch, NodeProgram program)
    {
        NodeFiles node = launch.Node;
        Stopwatch blocked = new();
        while (!await BecomesReadyAsync(launch))
        {
            DevException.ThrowIf(
                !launch.LastLines(3).Any(PortInUse().IsMatch) || blocked.Elapsed >= ClosedPortWait,
                $"node {node.Id} did not start: {launch.LastLines(1).Single()} (see {node.Log})");
            if (blocked.Elapsed >= PortWait && node.Ports.FirstOrDefault(IsKept) is > 0 and var port)
            {
                throw PortError(node, port);
            }

            if (!blocked.IsRunning)
            {
                blocked.Start();
                await context.Io.Error.WriteLineAsync(
                    $"node {node.Id}: waiting for a port that a connection of another program has taken");
            }

            await Task.Delay(RelaunchBackoff, context.Cancellation);
            launch = new NodeLaunch(node, program, context.Processes);
        }
    }

    /// <summary>Returns false if the process ends before it is ready.</summary>
    private async Task<bool> BecomesReadyAsync(NodeLaunch launch)
    {
        bool isDecided = await context.WaitAsync(
            () =>
            {
                bool isAlive = context.Processes.IsAlive(launch.Pid); // first, so that its last lines are read
                launch.Follow();
                return launch.IsReady || !isAlive;
            },
            options.Timeout);
        foreach (string warning in launch.Warnings.Where(_warned.Add))
        {
            await context.Io.Error.WriteLineAsync($"node {launch.Node.Id}: warning: {VisibleText.Line(warning)}");
        }

        DevException.ThrowIf(
            !isDecided,
            $"node {launch.Node.Id} was not ready within {options.Timeout.TotalSeconds} s (see {launch.Node.Log})");
        return launch.IsReady;
    }
}
