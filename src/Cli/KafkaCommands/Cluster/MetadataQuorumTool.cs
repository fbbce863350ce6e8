using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-metadata-quorum</c>.</summary>
internal sealed class MetadataQuorumTool : KafkaCommand
{
    public override string Syntax => $"""
        This tool describes and changes the metadata quorum.
        {ControllerSyntax}
        describe  Show the quorum
        --status  Print a summary
        --replication  Print the progress of each replica
        --human-readable  Print ages instead of timestamps
        add-controller  Make a voter of the controller whose server.properties is --command-config
        --dry-run  Only print the change
        remove-controller  Remove a voter
        --controller-id,-i ID  Required. The node id
        --controller-directory-id,-d ID  Required. The id of its metadata directory
        --dry-run  Only print the change
        """;

    public override bool IsArgparse => true;

    protected override Task RunAsync()
    {
        Args.OneOf("bootstrap-server", "bootstrap-controller");
        return Args.Subcommand switch
        {
            "describe" => DescribeAsync(),
            "add-controller" => AddAsync(),
            _ => RemoveAsync(Args.Number<int>("controller-id")!.Value, Args["controller-directory-id"]),
        };
    }

    private async Task DescribeAsync()
    {
        int views = Args.Count("status", "replication");
        FailIf(views == 2, "Only one of --status or --replication should be specified with describe sub-command");
        FailIf(views == 0, "One of --status or --replication must be specified with describe sub-command");
        FailIf(
            Args.Count("status", "human-readable") == 2,
            "The option --human-readable is only supported along with --replication");
        QuorumDescription quorum = await Admin.Quorum.DescribeAsync();
        QuorumReplica leader = quorum.Voters.Concat(quorum.Observers).First(one => one.Id == quorum.LeaderId);
        if (Args.Has("replication"))
        {
            Print(new TextTable<QuorumReplica>(quorum.Voters.Prepend(leader).Union(quorum.Observers))
                .Add("NodeId", one => one.Id).Add("DirectoryId", one => one.DirectoryId)
                .Add("LogEndOffset", one => one.LogEndOffset).Add("Lag", one => leader.LogEndOffset - one.LogEndOffset)
                .Add("LastFetchTimestamp", one => Time(one.LastFetchMs))
                .Add("LastCaughtUpTimestamp", one => Time(one.LastCaughtUpMs))
                .Add("Status", one => one == leader ? "Leader" : RoleOf(one)).Tabbed);
            return;
        }

        QuorumReplica last = quorum.Voters.Prepend(leader).MinBy(one => one.LogEndOffset)!;
        Print($"""
            ClusterId:              {(await Admin.Cluster.DescribeAsync()).ClusterId}
            LeaderId:               {quorum.LeaderId}
            LeaderEpoch:            {quorum.LeaderEpoch}
            HighWatermark:          {quorum.HighWatermark}
            MaxFollowerLag:         {leader.LogEndOffset - last.LogEndOffset}
            MaxFollowerLagTimeMs:   {(last.LastCaughtUpMs < 0 ? -1 : leader.LastCaughtUpMs - last.LastCaughtUpMs)}
            CurrentVoters:          [{quorum.Voters.Select(Node).Joined(", ")}]
            CurrentObservers:       [{quorum.Observers.Select(Node).Joined(", ")}]
            """);

        string RoleOf(QuorumReplica one) => quorum.Voters.Contains(one) ? "Follower" : "Observer";

        string Node(QuorumReplica one) => $"{{\"id\": {one.Id}"
            + (one.DirectoryId.IsZero ? "" : $", \"directoryId\": \"{one.DirectoryId}\"")
            + (quorum.Endpoints.GetValueOrDefault(one.Id) is { Count: > 0 } endpoints
                ? $", \"endpoints\": [{endpoints.Select(pair => $"\"{pair.Key}://{pair.Value}\"").Joined(", ")}]}}"
                : "}");
    }

    private string Time(long ms) =>
        ms >= 0 && Args.Has("human-readable") ? $"{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - ms} ms ago"
            : $"{ms}";

    private async Task AddAsync()
    {
        const string Hint = "in configuration file. Is this a valid controller configuration file?";
        FailIf(
            !Args.Has(ConfigOption),
            "You must supply the configuration file of the controller you are adding when using add-controller.");
        Dictionary<string, string> config = ReadProperties(ConfigOption);
        int id = KafkaText.ParseInt(First("node.id"));
        FailIf(!Values("process.roles").Contains("controller"), $"process.roles did not contain 'controller' {Hint}");
        string directory = First("metadata.log.dir", "log.dirs");
        Uuid directoryId = MetaProperties.Read(new DiskStorage(), directory)?.DirectoryId
            ?? throw new CommandException($"Unable to read meta.properties from {directory}");
        Dictionary<string, BrokerAddress> endpoints = [];
        foreach (string name in Values("controller.listener.names").Select(one => one.ToUpperInvariant()))
        {
            ListenerAddress listener = Values("advertised.listeners").Concat(Values("listeners"))
                .Select(text => ListenerAddress.Parse("listeners", text)).FirstOrDefault(one => one.Name == name)
                ?? throw new CommandException($"Cannot find information about controller listener name: {name}");
            endpoints[name] = new BrokerAddress(listener.Host == "" ? "localhost" : listener.Host, listener.Port);
        }

        FailIf(endpoints.Count == 0, $"controller.listener.names was not found {Hint}");
        await UnlessDryRun(() => Admin.Quorum.AddVoterAsync(id, directoryId, endpoints));
        Print($"{(Args.Has("dry-run") ? "DRY RUN of adding" : "Added")} controller {id} with directory id "
            + $"{directoryId} and endpoints: {endpoints.Select(one => $"{one.Key}://{one.Value}").Joined(", ")}");

        string[] Values(string key) => config.GetValueOrDefault(key, "")
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

        string First(params string[] keys) => keys.SelectMany(Values).FirstOrDefault()
            ?? throw new CommandException($"{keys.Joined(" or ")} not found {Hint}");
    }

    private Task UnlessDryRun(Func<Task> change) => Args.Has("dry-run") ? Task.CompletedTask : change();

    private async Task RemoveAsync(int id, string? directory)
    {
        FailIf(id < 0, $"Invalid negative --controller-id: {id}");
        Uuid directoryId = KafkaText.ParseUuid(directory, "controller-directory-id");
        await UnlessDryRun(() => Admin.Quorum.RemoveVoterAsync(id, directoryId));
        Print($"{(Args.Has("dry-run") ? "DRY RUN of removing" : "Removed")}  KRaft controller {id} with directory id "
            + directoryId);
    }
}
