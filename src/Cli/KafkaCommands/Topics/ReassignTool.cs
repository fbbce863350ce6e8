using System.Diagnostics;
using KRaftSharp.Cli.Partitions;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-reassign-partitions</c>.</summary>
internal sealed class ReassignTool : KafkaCommand
{
    private const string PlanOption = "reassignment-json-file";

    public override string Syntax => $$"""
        This tool helps to move topic partitions between replicas.
        {{ControllerSyntax}}
        --generate  Propose a plan
        --execute  Start a plan
        --verify  Show the progress of a plan, and clear the throttles when it is complete
        --cancel  Cancel a plan
        --list  List the reassignments in progress
        --reassignment-json-file FILE  {"partitions": [{"topic": "a", "partition": 0, "replicas": [1, 2]}]}
        --topics-to-move-json-file FILE  {"topics": [{"topic": "a"}]}
        --broker-list IDS  The target brokers of --generate
        --disable-rack-aware  Ignore racks in --generate
        --throttle BYTES  Bytes per second between brokers
        --replica-alter-log-dirs-throttle BYTES  Bytes per second between the directories of a broker
        --timeout MS  The wait for moves between directories to start (default: 10000)
        --additional  Start although other reassignments are in progress
        --preserve-throttles  Do not clear throttles
        --disallow-replication-factor-change  Reject a plan that changes a replication factor
        """;

    protected override string ErrorPrefix => "Error: ";

    private ReassignmentThrottles Throttles => new(Admin);

    protected override async Task RunAsync()
    {
        string action = Args.Action("generate", "execute", "verify", "cancel", "list");
        int addresses = Args.Count("bootstrap-server", "bootstrap-controller");
        Check(addresses < 2, "Please don't specify both --bootstrap-server and --bootstrap-controller");
        Check(addresses > 0, "Please specify either --bootstrap-server or --bootstrap-controller");
        (string[] required, string[] optional) = OptionsOf(action);
        Args.Require(required);
        string? wrong = Args.Given.Select(one => one.Name)
            .Except([action, "bootstrap-server", "command-config", .. required, .. optional]).FirstOrDefault();
        Check(wrong is null, $"Option \"[{wrong}]\" can't be used with action \"[{action}]\"");
        await (action switch
        {
            "generate" => GenerateAsync(),
            "execute" => StartAsync(ReassignmentFile.Read(Args[PlanOption]!)),
            "verify" => VerifyAsync(ReassignmentFile.Read(Args[PlanOption]!)),
            "cancel" => CancelAsync(ReassignmentFile.Read(Args[PlanOption]!)),
            _ => ListAsync(),
        });
    }

    private static (string[] Required, string[] Optional) OptionsOf(string action) => action switch
    {
        "generate" => (["topics-to-move-json-file", "broker-list"], ["disable-rack-aware"]),
        "verify" => ([PlanOption], ["preserve-throttles"]),
        "cancel" => ([PlanOption], ["bootstrap-controller", "preserve-throttles", "timeout"]),
        "list" => ([], ["bootstrap-controller"]),
        _ => ([PlanOption], [
            "additional", "throttle", "replica-alter-log-dirs-throttle", "timeout",
            "disallow-replication-factor-change",
        ]),
    };

    private static IEnumerable<TopicPartitionReplica> Ordered(IEnumerable<TopicPartitionReplica> replicas) =>
        replicas.OrderBy(one => one.BrokerId).ThenBy(one => one.Partition.Topic, StringComparer.Ordinal)
            .ThenBy(one => one.Partition.Partition);

    private async Task ListAsync()
    {
        var active = await Admin.Partitions.ListReassignmentsAsync();
        Print(active.Count == 0 ? "No partition reassignments found." : "Current partition reassignments:");
        Print(active.Keys.Sorted().Select(one => $"{one}: replicas: {active[one].Replicas.Joined()}."
            + (active[one].Adding.Count > 0 ? $" adding: {active[one].Adding.Joined()}." : "")
            + (active[one].Removing.Count > 0 ? $" removing: {active[one].Removing.Joined()}." : "")));
    }

    private async Task GenerateAsync()
    {
        int[] brokers = [.. Args["broker-list"]!.Split(',').Select(KafkaText.ParseInt)];
        brokers.RejectDuplicates("Broker list contains duplicate entries");
        List<string> topics =
            KafkaJson.ReadList(Args["topics-to-move-json-file"]!, "topics", one => one.Field("topic").GetString()!);
        topics.RejectDuplicates("List of topics to reassign contains duplicate entries");
        ReassignmentFile current = await CurrentAsync(topics, _ => true);
        PlacementBroker[] targets = await PlannerInput.BrokersAsync(Admin, [.. (await Admin.Cluster.DescribeAsync())
            .Brokers.Where(broker => brokers.Contains(broker.Id))
            .Select(broker => Args.Has("disable-rack-aware") ? broker with { Rack = null } : broker)]);
        FailIf(
            targets.DistinctBy(broker => broker.Rack is null).Count() > 1,
            "Not all brokers have rack information. Add --disable-rack-aware in command line to make replica "
            + "assignment without rack information.");
        var settled = await PlannerInput.SettledAsync(Admin, current.Replicas);
        var plan = Planner.Plan(targets, settled, new Goal(), partition => partition.Topic);
        int factor = settled.Values.Select(replicas => replicas.Count).DefaultIfEmpty().Max();
        FailIf(plan.Count < settled.Count, Planner.TooFewBrokers(factor, targets.Count(broker => !broker.IsCordoned)));
        Print($"Current partition replica assignment\n{current}\n\nProposed partition reassignment configuration");
        Print($"{new ReassignmentFile(plan, [])}");
    }

    private async Task StartAsync(ReassignmentFile plan)
    {
        (long? rate, long? directoryRate) =
            (Args.Number<long>("throttle"), Args.Number<long>("replica-alter-log-dirs-throttle"));
        FailIf(plan.Replicas.Count == 0, "Partition reassignment list cannot be empty");
        int[] brokers = [.. (await Admin.Cluster.DescribeAsync()).Brokers.Select(broker => broker.Id)];
        foreach ((TopicPartition partition, IReadOnlyList<int> replicas) in plan.Replicas)
        {
            FailIf(replicas.Count == 0, "Partition replica list cannot be empty");
            replicas.RejectDuplicates($"Partition replica lists may not contain duplicate entries: {partition}");
            FailIf(replicas.Except(brokers).Any(), $"Unknown broker id {replicas.Except(brokers).Joined()}");
        }

        var active = await Admin.Partitions.ListReassignmentsAsync();
        FailIf(
            active.Count > 0 && !Args.Has("additional"),
            "Cannot execute because there is an existing partition assignment. Use --additional to override this and "
            + "create a new partition assignment in addition to the existing one, or to change the throttle.");
        ReassignmentFile current =
            await CurrentAsync(plan.Replicas.Keys.Select(one => one.Topic), plan.Replicas.ContainsKey);
        string missing = plan.Replicas.Keys.Except(current.Replicas.Keys).Joined(", ");
        FailIf(missing != "", $"Unable to find partition: {missing}");
        Print($"Current partition replica assignment\n\n{current}\n");
        Print("Save this to use as the --reassignment-json-file option during rollback");
        if (rate >= 0 || directoryRate >= 0)
        {
            Print("Warning: You must run --verify periodically, until the reassignment completes, to ensure the "
                + "throttle is removed.");
        }

        if (rate >= 0)
        {
            await Throttles.LimitBrokersAsync(rate.Value, current, plan, active);
            Print($"The inter-broker throttle limit was set to {rate} B/s");
        }

        if (directoryRate >= 0)
        {
            await Throttles.LimitDirectoriesAsync(directoryRate.Value, plan);
            Print($"The replica-alter-dir throttle limit was set to {directoryRate} B/s");
        }

        await AlterAsync(plan.Replicas.Keys, one => plan.Replicas[one], "Error reassigning partition(s)");
        Print($"Successfully started partition reassignment{KafkaText.Plural(plan.Replicas.Count)} for "
            + plan.Replicas.Keys.Sorted().Joined());
        await MoveAsync(new(plan.Directories));
    }

    private async Task VerifyAsync(ReassignmentFile plan)
    {
        var active = await Admin.Partitions.ListReassignmentsAsync();
        var topics = await Admin.Topics.DescribeAsync(plan.Replicas.Keys.Select(one => one.Topic));
        Print("Status of partition reassignment:");
        foreach (TopicPartition one in plan.Replicas.Keys.Sorted())
        {
            IReadOnlyList<int> replicas = topics[one.Topic].Error == ErrorCode.UnknownTopicOrPartition
                ? []
                : topics[one.Topic].Value.Find(one.Partition)?.Replicas
                    ?? throw new CommandException($"Too few partitions found for {one}");
            Print((active.ContainsKey(one), replicas.SequenceEqual(plan.Replicas[one])) switch
            {
                (true, _) => $"Reassignment of partition {one} is still in progress.",
                (_, true) => $"Reassignment of partition {one} is completed.",
                _ => $"There is no active reassignment of partition {one}, but replica set is {replicas.Joined()} "
                    + $"rather than {plan.Replicas[one].Joined()}.",
            });
        }

        var current = await DirectoriesAsync(plan.Directories.Keys.Select(one => one.BrokerId), isFuture: false);
        var future = await DirectoriesAsync(plan.Directories.Keys.Select(one => one.BrokerId), isFuture: true);
        Print(Ordered(plan.Directories.Keys).Select(one => MoveStatus(
            one, current.GetValueOrDefault(one), future.GetValueOrDefault(one), plan.Directories[one])).Joined("\n"));
        if (active.Count == 0 && !plan.Directories.Keys.Any(future.ContainsKey) && !Args.Has("preserve-throttles"))
        {
            await Throttles.ClearAsync(plan, Print);
        }
    }

    private static string MoveStatus(TopicPartitionReplica replica, string? current, string? future, string target)
    {
        (TopicPartition partition, int broker) = replica;
        return (current, future) switch
        {
            (null, _) => $"Partition {partition} cannot be found in any live log directory on broker {broker}.",
            _ when future == target => $"Reassignment of replica {partition}-{broker} is still in progress.",
            (_, not null) =>
                $"Partition {partition} on broker {broker} is being moved to log dir {future} instead of {target}.",
            _ when current == target => $"Reassignment of replica {partition}-{broker} completed successfully.",
            _ => $"Partition {partition} on broker {broker} is not being moved from log dir {current} to {target}.",
        };
    }

    private async Task CancelAsync(ReassignmentFile plan)
    {
        TopicPartition[] active = [.. (await Admin.Partitions.ListReassignmentsAsync(plan.Replicas.Keys)).Keys];
        string subject = $"partition reassignment{KafkaText.Plural(active.Length)} for";
        await AlterAsync(active, _ => null, $"Error cancelling {subject}");
        Print(active.Length == 0
            ? "None of the specified partition reassignments are active."
            : $"Successfully cancelled {subject}: {active.Sorted().Joined()}");
        var current = await DirectoriesAsync(plan.Directories.Keys.Select(one => one.BrokerId), isFuture: false);
        var future = await DirectoriesAsync(plan.Directories.Keys.Select(one => one.BrokerId), isFuture: true);
        var moving =
            current.Where(one => plan.Directories.ContainsKey(one.Key) && future.ContainsKey(one.Key)).ToDictionary();
        if (moving.Count == 0)
        {
            // Kafka's tool does not end this line.
            Io.Output.Write("None of the specified partition moves are active.");
        }

        await MoveAsync(moving);
        if (!Args.Has("preserve-throttles"))
        {
            await Throttles.ClearAsync(plan, Print);
        }
    }

    private async Task AlterAsync(
        IEnumerable<TopicPartition> partitions, Func<TopicPartition, IReadOnlyList<int>?> replicas, string failure)
    {
        var results = await Admin.Partitions.ReassignEachAsync(
            partitions.ToDictionary(one => one, replicas), !Args.Has("disallow-replication-factor-change"));
        string errors = results.Keys.Sorted().Where(one => !results[one].IsOk)
            .Select(one => $"{one}: {results[one].Explain()}").Joined("\n");
        FailIf(errors != "", $"{failure}:\n{errors}");
    }

    // A broker rejects a move between its log directories until it has created the replica, so this retries until
    // --timeout.
    private async Task MoveAsync(Dictionary<TopicPartitionReplica, string> pending)
    {
        Stopwatch waited = Stopwatch.StartNew();
        while (pending.Count > 0)
        {
            var results = await Admin.Logs.MoveToDirAsync(pending);
            foreach (var one in Ordered(results.Keys).Where(one => results[one].Error != ErrorCode.ReplicaNotAvailable))
            {
                FailIf(
                    !results[one].IsOk,
                    $"Failed to alter dir for {one.Partition}-{one.BrokerId}: {results[one].Explain()}");
                Print($"Successfully started moving log directory to {pending[one]} for replica {one.Partition} "
                    + $"with broker {one.BrokerId} ");
                pending.Remove(one);
            }

            FailIf(
                pending.Count > 0 && waited.ElapsedMilliseconds >= (Args.Number<long>("timeout") ?? 10_000),
                $"Timed out before log directory move{KafkaText.Plural(pending.Count)} could be started for: "
                + Ordered(pending.Keys).Select(one => $"{one.Partition}-{one.BrokerId}").Joined());
            await Task.Delay(pending.Count > 0 ? 100 : 0);
        }
    }

    private async Task<ReassignmentFile> CurrentAsync(IEnumerable<string> topics, Func<TopicPartition, bool> isWanted)
    {
        Dictionary<TopicPartition, IReadOnlyList<int>> replicas = [];
        foreach ((string name, Outcome<TopicView> topic) in await Admin.Topics.DescribeAsync(topics))
        {
            FailIf(topic.Error == ErrorCode.UnknownTopicOrPartition, $"Topic {name} not found.");
            foreach (TopicPartition partition in topic.Value.AllPartitions().Where(isWanted))
            {
                replicas[partition] = topic.Value.Partitions[partition.Partition].Replicas;
            }
        }

        return new(replicas, await DirectoriesAsync(replicas.Values.SelectMany(ids => ids), isFuture: false));
    }

    // Skips brokers that are down, so that their replicas can be moved away.
    private async Task<Dictionary<TopicPartitionReplica, string>> DirectoriesAsync(IEnumerable<int> ids, bool isFuture)
        => (from broker in await Admin.Logs.DescribeDirsAsync(ids)
            where broker.Value.Error != ErrorCode.BrokerNotAvailable
            from directory in broker.Value.Value
            from replica in directory.Replicas
            where replica.IsFuture == isFuture
            select (new TopicPartitionReplica(replica.Partition, broker.Key), directory.Path)).ToDictionary();
}
