using System.CommandLine;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Cli.Dev;

/// <summary><c>dev fault</c>, <c>dev cut</c> and <c>dev heal</c>.</summary>
/// <param name="ofCluster">Creates a command that works on the cluster's folder.</param>
internal sealed class FaultCommands(Func<string, string, Func<DevContext, ParseResult, Task>, Command> ofCluster)
{
    private readonly Option<string?> _topic = new("--topic") { Description = "Only this topic (default: all)" };
    private readonly Option<int?> _partition = new("--partition") { Description = "Only this partition" };
    private readonly Option<string?> _group = new("--group") { Description = "Only this group (default: all)" };
    private readonly Option<string?> _client = new("--client") { Description = "Only this client.id (default: all)" };

    private readonly Option<int?> _times = new("--times")
    {
        Description = "End after this many hits (default: 1 for a lost acknowledgement, else no end)",
    };

    private readonly Option<string?> _cause = new("--cause")
    {
        Description = "The cause that the client is told (default: the first): "
            + string.Join(", ", FaultKind.Causes.Select(one => one.Name)),
    };

    public Command[] All => [Fault(), Cut(), Heal()];

    private Command Fault()
    {
        Command fault = new("fault", "Inject a fault into the requests of clients, and print its id");
        Option[] selectors = [_topic, _partition, _group, _client, _times, _cause];
        foreach (FaultKind kind in FaultKind.All.Except([FaultKind.CutClient, FaultKind.CutNode]))
        {
            fault.Add(Of(
                kind.Name, kind.Meaning,
                (faults, given) => faults.Add(new FaultSpec(
                    kind.Name, given.GetValue(_topic), given.GetValue(_partition), given.GetValue(_group),
                    given.GetValue(_client), given.GetValue(_times), given.GetValue(_cause))),
                [.. selectors.Where(option => kind.Fields.Contains(option.Name.TrimStart('-')))]));
        }

        fault.Add(Of("list", "Print each fault with its hits", static (faults, _) => faults.List()));
        fault.Add(Wait());
        return fault;
    }

    private Command Wait()
    {
        Argument<int> id = new("id") { Description = "The id of the fault" };
        Option<int> hits = new("--hits") { Description = "The number of hits", DefaultValueFactory = static _ => 1 };
        Option<int> limit = WaitOption.Create();
        Command wait = ofCluster(
            "wait", "Wait until a fault has hit",
            (context, given) =>
                new ClusterFaults(context).WaitAsync(given.GetValue(id), given.GetValue(hits), given.GetValue(limit)));
        return With(wait, id, hits, limit);
    }

    private Command Cut()
    {
        Argument<int?> node = new("node") { Description = "The id of the node", Arity = ArgumentArity.ZeroOrOne };
        Argument<int?> peer = new("peer")
        {
            Description = "The node from which it is partitioned (default: all others)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> client = new("--client") { Description = "Partition the client with this client.id instead" };
        return Of(
            "cut", "Make a network partition between nodes, or for a client, and print the id of that fault",
            (faults, given) => faults.Add((given.GetValue(node), given.GetValue(client)) switch
            {
                ({ } id, null) => new FaultSpec(FaultKind.CutNode.Name) { Node = id, Peer = given.GetValue(peer) },
                (null, { } id) => new FaultSpec(FaultKind.CutClient.Name, Client: id),
                _ => throw new DevException("give either a node or --client"),
            }),
            node, peer, client);
    }

    private Command Heal()
    {
        Argument<int?> id =
            new("id") { Description = "The id of the fault (default: all)", Arity = ArgumentArity.ZeroOrOne };
        return Of(
            "heal", "End injected faults; the exit code is 1 if one of them never hit",
            (faults, given) => faults.Heal(given.GetValue(id)), id);
    }

    private Command Of(
        string name, string description, Action<ClusterFaults, ParseResult> action, params Symbol[] inputs) =>
        With(
            ofCluster(name, description, (context, given) =>
            {
                action(new ClusterFaults(context), given);
                return Task.CompletedTask;
            }),
            inputs);

    private static Command With(Command command, params Symbol[] inputs)
    {
        Array.ForEach([.. inputs.OfType<Argument>()], command.Add);
        Array.ForEach([.. inputs.OfType<Option>()], command.Add);
        return command;
    }
}
