namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>
/// <c>kafka-run-class</c>: maps the main classes of Kafka's tools to our commands. <c>Resolve</c> chooses the command
/// before any runs, so <c>RunAsync</c> is reached only to print an error, as for an unknown class.
/// </summary>
internal sealed class RunClassTool : KafkaCommand
{
    public const string Name = "kafka-run-class";

    private const string Tools = "org.apache.kafka.tools.";
    private const string Server = "kafka-server-start";

    // Where a command has two class names, the second is the one from before Kafka moved the class. Many scripts still
    // use it.
    private static readonly Dictionary<string, string[]> Classes = new()
    {
        ["kafka-acls"] = [Tools + "AclCommand", "kafka.admin.AclCommand"],
        ["kafka-broker-api-versions"] = [Tools + "BrokerApiVersionsCommand", "kafka.admin.BrokerApiVersionsCommand"],
        ["kafka-client-metrics"] = [Tools + "ClientMetricsCommand"],
        ["kafka-cluster"] = [Tools + "ClusterTool", "kafka.tools.ClusterTool"],
        ["kafka-configs"] = ["kafka.admin.ConfigCommand"],
        ["kafka-console-consumer"] = [Tools + "consumer.ConsoleConsumer", "kafka.tools.ConsoleConsumer"],
        ["kafka-console-producer"] = [Tools + "ConsoleProducer", "kafka.tools.ConsoleProducer"],
        ["kafka-console-share-consumer"] = [Tools + "consumer.ConsoleShareConsumer"],
        ["kafka-consumer-groups"] = [Tools + "consumer.group.ConsumerGroupCommand", "kafka.admin.ConsumerGroupCommand"],
        ["kafka-consumer-perf-test"] = [Tools + "ConsumerPerformance", "kafka.tools.ConsumerPerformance"],
        ["kafka-delegation-tokens"] = [Tools + "DelegationTokenCommand", "kafka.admin.DelegationTokenCommand"],
        ["kafka-delete-records"] = [Tools + "DeleteRecordsCommand", "kafka.admin.DeleteRecordsCommand"],
        ["kafka-dump-log"] = [Tools + "DumpLogSegments", "kafka.tools.DumpLogSegments"],
        ["kafka-features"] = [Tools + "FeatureCommand", "kafka.admin.FeatureCommand"],
        ["kafka-get-offsets"] = [Tools + "GetOffsetShell", "kafka.tools.GetOffsetShell"],
        ["kafka-groups"] = [Tools + "GroupsCommand"],
        ["kafka-leader-election"] = [Tools + "LeaderElectionCommand", "kafka.admin.LeaderElectionCommand"],
        ["kafka-log-dirs"] = [Tools + "LogDirsCommand", "kafka.admin.LogDirsCommand"],
        ["kafka-metadata-quorum"] = [Tools + "MetadataQuorumCommand"],
        ["kafka-producer-perf-test"] = [Tools + "ProducerPerformance"],
        ["kafka-reassign-partitions"] =
            [Tools + "reassign.ReassignPartitionsCommand", "kafka.admin.ReassignPartitionsCommand"],
        [Server] = ["kafka.Kafka"],
        ["kafka-share-groups"] = [Tools + "consumer.group.ShareGroupCommand"],
        ["kafka-storage"] = ["kafka.tools.StorageTool"],
        ["kafka-topics"] = [Tools + "TopicCommand", "kafka.admin.TopicCommand"],
        ["kafka-transactions"] = [Tools + "TransactionsCommand"],
    };

    public override string Syntax => """
        USAGE: kafka-run-class [-daemon] [-name servicename] [-loggc] classname [opts]
        -daemon  Run the class kafka.Kafka in the background
        -name NAME  No effect
        -loggc  No effect
        """;

    public static IEnumerable<string> MappedCommands => Classes.Keys;

    /// <summary>Returns the command of the class with its arguments, or this command if there is none.</summary>
    public static (string Name, string[] Arguments) Resolve(string[] arguments)
    {
        int at = 0;
        while (at < arguments.Length && arguments[at] is "-daemon" or "-loggc" or "-name")
        {
            at += arguments[at] == "-name" ? 2 : 1;
        }

        bool isDaemon = arguments.Take(at).Contains("-daemon");
        return CommandOf(arguments.ElementAtOrDefault(at)) switch
        {
            Server when isDaemon => (Server, ["-daemon", .. arguments[(at + 1)..]]),
            { } command when !isDaemon => (command, arguments[(at + 1)..]),
            _ => (Name, [.. arguments.Take(at + 1)]),
        };
    }

    protected override Task RunAsync()
    {
        Check(Args.Words.Count > 0, "The name of the class is missing.");
        string name = Args.Words[0];
        throw new CommandException(CommandOf(name) is null
            ? $"Error: Could not find or load main class {name}\nKRaftSharp runs no Java classes. It maps only the "
                + $"main classes of these commands: {MappedCommands.Joined(", ")}"
            : $"-daemon is only for kafka.Kafka. Run {name} in the background with the shell.");
    }

    private static string? CommandOf(string? className) =>
        Classes.FirstOrDefault(command => Array.IndexOf(command.Value, className) >= 0).Key;
}
