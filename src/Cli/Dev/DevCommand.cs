using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;

namespace KRaftSharp.Cli.Dev;

/// <summary><c>dev</c>: runs a cluster on this machine.</summary>
internal sealed class DevCommand
{
    private readonly DevOptions _options = new();

    public static Command Create() => new DevCommand().Build();

    private static Task StatusAsync(DevContext context, ParseResult _) => ClusterStatus.PrintAsync(context);

    private static Task DownAsync(DevContext context, ParseResult arguments) =>
        context.Folder.ListNodes().Length == 0 ? StatusAsync(context, arguments) : new NodeStopper(context).DownAsync();

    private static Task IfUpAsync(DevContext context, NodeFiles node, Func<NodeFiles, Task> end) =>
        context.IsUp(node) ? end(node) : context.Io.Output.WriteLineAsync($"node {node.Id} is down already");

    private static Task SetPausedAsync(DevContext context, NodeFiles node, bool isPaused)
    {
        context.Processes.SetPaused(
            context.Processes.Find(node) ?? throw new DevException($"node {node.Id} is down"), isPaused);
        return Task.CompletedTask;
    }

    private static async Task PrintLogAsync(DevContext context, NodeFiles node, ParseResult _)
    {
        await using FileStream log = node.OpenLog();
        await log.CopyToAsync(context.Io.OutputStream, context.Cancellation);
    }

    private Command Build()
    {
        Command dev = new("dev", "Run a cluster of three nodes on this machine, for development")
        {
            OfCluster(
                "up", "Create the cluster unless it exists, start its nodes, and wait until they serve",
                (context, arguments) => new ClusterUp(context, _options.ReadUp(arguments)).RunAsync(), _options.OfUp),
            OfCluster(
                "add", "Add a broker, and wait until it serves",
                (context, arguments) => BrokerAdd.RunAsync(context, _options.ReadStart(arguments)), _options.OfStart),
            OfCluster("down", "Stop all nodes; the data stays", DownAsync),
            OfCluster("status", "Print one line for each node", StatusAsync),
            OfNode(
                "kill", "End a node at once, as in a crash",
                (context, node, _) => IfUpAsync(context, node, new NodeStopper(context).KillAsync)),
            OfNode(
                "stop", "Stop a node with a controlled shutdown",
                (context, node, _) => IfUpAsync(context, node, new NodeStopper(context).StopAsync)),
            OfNode("start", "Start a node again, and wait until it serves", StartAsync, _options.OfStart),
            OfNode("pause", "Pause a node (Unix only)", (context, node, _) => SetPausedAsync(context, node, true)),
            OfNode("resume", "Resume a paused node", (context, node, _) => SetPausedAsync(context, node, false)),
            OfNode("logs", "Print the server log of a node", PrintLogAsync),
        };
        Array.ForEach(
            new FaultCommands((name, description, action) => OfCluster(name, description, action)).All, dev.Add);
        Array.ForEach(_options.OfAll, dev.Add);
        return dev;
    }

    private async Task StartAsync(DevContext context, NodeFiles node, ParseResult arguments)
    {
        if (context.IsUp(node))
        {
            await context.Io.Output.WriteLineAsync($"node {node.Id} is up already");
            return;
        }

        FolderMove.Follow(context.Folder);
        new ClusterFaults(context).Remind(); // a node that is cut off cannot start
        NodeStarter starter = new(context, _options.ReadStart(arguments));
        await starter.RequireFreePortsAsync([node]);
        await starter.StartAsync([node]);
    }

    private Command OfNode(
        string name, string description, Func<DevContext, NodeFiles, ParseResult, Task> action, params Option[] options)
    {
        Argument<string> id = new("id") { Description = "The id of the node" };
        Command command = OfCluster(
            name, description,
            (context, arguments) => action(context, context.Folder.FindNode(arguments.GetRequiredValue(id)), arguments),
            options);
        command.Add(id);
        return command;
    }

    private Command OfCluster(
        string name, string description, Func<DevContext, ParseResult, Task> action, params Option[] options)
    {
        Command command = new(name, description);
        Array.ForEach(options, command.Add);
        command.SetAction(async (arguments, cancellation) =>
        {
            DevContext context = new(
                _options.ReadFolder(arguments), (ToolConfiguration)arguments.InvocationConfiguration,
                _options.IsScript(arguments), cancellation);
            try
            {
                await action(context, arguments);
                return 0;
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return CommandErrors.Interrupted;
            }
            catch (Exception error) when (error is DevException or KafkaException or ArgumentException
                or KeyNotFoundException or IOException or InvalidDataException or UnauthorizedAccessException)
            {
                await context.Io.Error.WriteLineAsync(
                    $"{context.Command}: {VisibleText.Line(error.Message)}", CancellationToken.None);
                return CommandErrors.Failed;
            }
            finally
            {
                if (!_options.HasFolder(arguments) && !File.Exists(context.Folder.ClusterIdFile))
                {
                    ClusterStatus.PrintOthers(context);
                }
            }
        });
        return command;
    }
}
