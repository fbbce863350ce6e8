using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-log-dirs</c>.</summary>
internal sealed class LogDirsTool : KafkaCommand
{
    public override string Syntax => $"""
        This tool helps to query log directory usage on the specified brokers.
        {ServerSyntax}
        --describe  Required. Print the directories and their replicas as JSON
        --topic-list TOPICS  Comma-separated topics (default: all)
        --broker-list IDS  Comma-separated brokers (default: all)
        """;

    protected override async Task RunAsync()
    {
        int[] wanted = [.. Args.Items("broker-list").Select(KafkaText.ParseInt).Distinct().Order()];
        int[] live = [.. (await Admin.Cluster.DescribeAsync()).Brokers.Select(broker => broker.Id)];
        FailIf(
            wanted.Except(live).Any(),
            $"ERROR: The given brokers do not exist from --broker-list: {wanted.Except(live).Joined()}. "
            + $"Current existent brokers: {live.Joined()}");
        wanted = wanted.Length == 0 ? live : wanted;
        Print("Querying brokers for log directories information");
        var found = await Admin.Logs.DescribeDirsAsync(wanted);
        string brokers = wanted.Select(
            id => $$"""{"broker":{{id}},"logDirs":[{{found[id].Value.Select(ToJson).Joined()}}]}""").Joined();
        Print($"Received log directory information from brokers {wanted.Joined()}");
        Print($$"""{"brokers":[{{brokers}}],"version":1}""");
    }

    private string ToJson(LogDirDescription directory)
    {
        HashSet<string> topics = [.. Args.Items("topic-list")];
        string replicas = directory.Replicas.Where(one => topics.Count == 0 || topics.Contains(one.Partition.Topic))
            .ToList().InHashOrder(one => one.Partition)
            .Select(one => $"{{\"partition\":\"{one.Partition}\",\"size\":{one.SizeBytes},"
                + $"\"offsetLag\":{one.OffsetLag},\"isFuture\":{KafkaText.Lower(one.IsFuture)}}}").Joined();
        string error = KafkaJson.Quote(directory.State.IsOk ? null : KafkaErrors.ClassOf(directory.State.Error));
        return $$"""{"partitions":[{{replicas}}],"error":{{error}},"logDir":{{KafkaJson.Quote(directory.Path)}}}""";
    }
}
