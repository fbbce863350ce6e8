using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-leader-election</c>.</summary>
internal sealed class LeaderElectionTool : KafkaCommand
{
    public override string Syntax => $$"""
        This tool attempts to elect a new leader for a set of topic partitions.
        {{ServerSyntax}}
        --admin.config FILE  Deprecated name of --command-config
        --election-type TYPE  preferred or unclean
        --topic TOPIC  The topic of --partition
        --partition N  One partition
        --all-topic-partitions  All partitions that need an election
        --path-to-json-file FILE  {"partitions": [{"topic": "a", "partition": 0}]}
        """;

    protected override string ConfigOption => Args.Spelling("command-config", "admin.config");

    protected override async Task RunAsync()
    {
        Check(Args.Has("election-type"), "Missing required option(s): election-type");
        Check(
            Args.Count("topic", "all-topic-partitions", "path-to-json-file") == 1,
            "One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file");
        Check(!Args.Has("topic") || Args.Has("partition"), "Missing required option(s): partition");
        Check(Args.Has("topic") || !Args.Has("partition"), "Option partition is only allowed if topic is used");
        ElectionType type = KafkaText.Member<ElectionType>(Args["election-type"]!)
            ?? throw KafkaArguments.Error($"Cannot parse argument '{Args["election-type"]}' of option election-type");
        List<TopicPartition>? partitions = (Args["path-to-json-file"], Args["topic"]) switch
        {
            ({ } file, _) => KafkaJson.ReadList(file, "partitions", KafkaJson.Partition),
            (_, { } topic) => [new(topic, Args.Number<int>("partition")!.Value)],
            _ => null,
        };
        partitions?.RejectDuplicates("Replica election data contains duplicate partitions");
        var results = await Admin.Partitions.ElectLeadersAsync(type, partitions);
        ILookup<ErrorCode, TopicPartition> byError = results.Keys.Sorted().ToLookup(one => results[one].Error);
        string election = $"leader election ({KafkaText.Constant(type)})";
        string elected = byError[ErrorCode.None].Joined(", ");
        string kept = byError[ErrorCode.ElectionNotNeeded].Joined(", ");
        PrintIf(elected != "", $"Successfully completed {election} for partitions {elected}");
        PrintIf(kept != "", $"Valid replica already elected for partitions {kept}");
        string[] errors = [.. results.Where(one => !one.Value.IsOk && one.Value.Error != ErrorCode.ElectionNotNeeded)
            .Select(one => $"Error completing {election} for partition: {one.Key}: {one.Value.WithClass()}")];
        Print(errors);
        FailIf(errors.Length > 0, $"{errors.Length} replica(s) could not be elected");
    }
}
