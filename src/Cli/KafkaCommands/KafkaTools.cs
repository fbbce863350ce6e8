using System.Runtime.InteropServices;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The commands with the names and arguments of Apache Kafka's tools.</summary>
/// <remarks>names.txt repeats the names for the scripts that create links.</remarks>
internal static class KafkaTools
{
    private static readonly Dictionary<string, Func<KafkaCommand>> Commands = new()
    {
        ["kafka-acls"] = () => new AclsTool(),
        ["kafka-broker-api-versions"] = () => new ApiVersionsTool(),
        ["kafka-client-metrics"] = () => new ClientMetricsTool(),
        ["kafka-cluster"] = () => new ClusterTool(),
        ["kafka-configs"] = () => new ConfigsTool(),
        ["kafka-console-consumer"] = () => new ConsoleConsumerTool(),
        ["kafka-console-producer"] = () => new ConsoleProducerTool(),
        ["kafka-console-share-consumer"] = () => new ConsoleShareConsumerTool(),
        ["kafka-consumer-groups"] = () => new ConsumerGroupsTool(),
        ["kafka-consumer-perf-test"] = () => new ConsumerPerfTool(),
        ["kafka-delegation-tokens"] = () => new DelegationTokensTool(),
        ["kafka-delete-records"] = () => new DeleteRecordsTool(),
        ["kafka-dump-log"] = () => new DumpLogTool(),
        ["kafka-features"] = () => new FeaturesTool(),
        ["kafka-get-offsets"] = () => new GetOffsetsTool(),
        ["kafka-groups"] = () => new GroupsTool(),
        ["kafka-leader-election"] = () => new LeaderElectionTool(),
        ["kafka-log-dirs"] = () => new LogDirsTool(),
        ["kafka-metadata-quorum"] = () => new MetadataQuorumTool(),
        ["kafka-producer-perf-test"] = () => new ProducerPerfTool(),
        ["kafka-reassign-partitions"] = () => new ReassignTool(),
        [RunClassTool.Name] = () => new RunClassTool(),
        ["kafka-server-start"] = () => new ServerStartTool(),
        ["kafka-server-stop"] =
            () => new ServerStopTool(ServerProcesses.OfMachine, Environment.GetEnvironmentVariable("SIGNAL")),
        ["kafka-share-groups"] = () => new ShareGroupsTool(),
        ["kafka-storage"] = () => new StorageTool(),
        ["kafka-topics"] = () => new TopicsTool(),
        ["kafka-transactions"] = () => new TransactionsTool(),
    };

    public static IEnumerable<string> Names => Commands.Keys;

    /// <summary>Finds a command in the name of the program or in its first argument.</summary>
    public static (string Name, string[] Arguments)? Resolve(string program, string[] arguments) => arguments switch
    {
        _ when NameOf(program) is { } link => MapClass(link, arguments),
        [var first, .. var rest] when NameOf(first) is { } name => MapClass(name, rest),
        _ => null,
    };

    public static KafkaCommand Create(string name) => Commands[name]();

    /// <summary>Runs a command as the whole process. A second signal ends a command that is still closing.</summary>
    public static async Task<int> RunProcessAsync(string name, string[] arguments, ToolConfiguration io)
    {
        KafkaCommand command = Create(name);
        if (!command.HandlesSignals)
        {
            return await command.ExecuteAsync(name, arguments, io, CancellationToken.None);
        }

        using CancellationTokenSource stopping = new();
        int? signalCode = null;
        using PosixSignalRegistration interrupt = StopOn(PosixSignal.SIGINT, exitCode: 130);
        using PosixSignalRegistration terminate = StopOn(PosixSignal.SIGTERM, exitCode: 143);
        int code = await command.ExecuteAsync(name, arguments, io, stopping.Token);
        return signalCode ?? code;

        PosixSignalRegistration StopOn(PosixSignal signal, int exitCode) =>
            PosixSignalRegistration.Create(signal, context =>
            {
                context.Cancel = signalCode is null;
                signalCode = exitCode;
                _ = stopping.CancelAsync();
            });
    }

    private static (string Name, string[] Arguments) MapClass(string name, string[] arguments) =>
        name == RunClassTool.Name ? RunClassTool.Resolve(arguments) : (name, arguments);

    private static string? NameOf(string path) =>
        Path.GetExtension(path) is "" or ".sh" or ".bat" or ".exe"
        && Path.GetFileNameWithoutExtension(path) is var name
        && name.StartsWith("kafka-", StringComparison.Ordinal) && Commands.ContainsKey(name)
            ? name
            : null;
}
