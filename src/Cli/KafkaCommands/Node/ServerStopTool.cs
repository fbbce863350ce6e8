using System.Globalization;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-server-stop</c> (KIP-979). Like Kafka's script, it does not wait for the servers to end.</summary>
/// <param name="signal">The value of the variable SIGNAL.</param>
internal sealed class ServerStopTool(ServerProcesses processes, string? signal) : KafkaCommand
{
    private const string NodeId = "node-id";
    private const string Role = "process-role";

    public override string Syntax => $"""
        Sends $SIGNAL (default: TERM) to the KRaftSharp servers on this machine. Without an option, to all of them.
        --{NodeId} ID  Only the node with this node.id
        --{Role} ROLES  Only the nodes with exactly these process.roles: broker, controller or broker,controller
        """;

    protected override bool NeedsArguments => false;

    protected override Task RunAsync()
    {
        // Reject stray words. Kafka's script ignores a mistyped or empty filter, and so stops all servers by accident.
        Check(Args.Words.Count == 0, $"Found non argument parameters: {Args.Words.Joined()}");
        (Func<NodeMark, bool> isWanted, int number) = (ReadFilter(), SignalNumber());
        FailIf(!Directory.Exists(processes.Root), "This command needs /proc. Send the signal with kill instead.");
        (int Pid, NodeMark Node)[] servers = [.. processes.Find()];
        if (servers.Length == 0)
        {
            Print("No kafka server to stop");
            ExitCode = 1;
        }
        else if (!Array.Exists(servers, server => isWanted(server.Node)))
        {
            Warn($"No server matches. Running nodes: {servers.Select(one => one.Node.NodeId).Order().Joined(", ")}");
        }

        foreach ((int pid, NodeMark node) in servers.Where(server => isWanted(server.Node)))
        {
            if (processes.Signal(pid, number) is { } error)
            {
                Warn($"Cannot signal node {node.NodeId} (process {pid}): {error}");
                ExitCode = 1;
            }
        }

        return Task.CompletedTask;
    }

    private Func<NodeMark, bool> ReadFilter()
    {
        PrintIf(
            Args.Count(NodeId, Role) == 2,
            "When both node-id and process-role are provided, the value for node-id will take precedence");
        if (Args.Number<int>(NodeId) is { } id)
        {
            return node => node.NodeId == id;
        }

        if (!Args.Has(Role))
        {
            return _ => true;
        }

        string[] roles = Args.Items(Role);
        Check(
            roles.Length > 0 && Array.TrueForAll(roles, role => role is "broker" or "controller"),
            $"--{Role} must be broker, controller or broker,controller");
        return node => node.IsBroker == roles.Contains("broker") && node.IsController == roles.Contains("controller");
    }

    // Only these signals are accepted by name, because their numbers are the same on every CPU architecture.
    private int SignalNumber() => signal?.ToUpperInvariant().Replace("SIG", "", StringComparison.Ordinal) switch
    {
        null or "" or "TERM" => 15,
        "HUP" => 1,
        "INT" => 2,
        "QUIT" => 3,
        "ABRT" => 6,
        "KILL" => 9,
        var text when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) => number,
        _ => throw new CommandException($"SIGNAL must be TERM, KILL, INT, HUP, QUIT, ABRT or a number, not {signal}"),
    };
}
