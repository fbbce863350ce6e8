using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary><c>kafka-get-offsets</c>.</summary>
internal sealed class GetOffsetsTool : KafkaCommand
{
    public override string Syntax => $"""
        An interactive shell for getting topic-partition offsets.
        {ServerSyntax}
        --topic PATTERN  A name or regular expression (default: all topics)
        --partitions LIST  Comma-separated partition numbers
        --topic-partitions LIST  Patterns with partitions, such as a:1,b:0-3,c:5- (a range excludes its end)
        --time TIME  Unix milliseconds, latest (default), earliest, max-timestamp, earliest-local, ...
        --exclude-internal-topics  Leave out internal topics
        """;

    protected override async Task RunAsync()
    {
        FailIf(
            Args.Has("topic-partitions") && Args.Has("topic", "partitions"),
            "--topic-partitions cannot be used with --topic or --partitions");
        OffsetSpec spec = ParseTime(Args["time"] ?? "latest");
        Func<TopicPartition, bool>[] rules =
            Args["topic-partitions"] is { } list ? [.. list.Split(',').Select(ParseRule)] : [TopicRule()];
        TopicPartition[] partitions = [.. (await Admin.Topics.ListAsync(!Args.Has("exclude-internal-topics")))
            .SelectMany(KafkaText.AllPartitions).Where(one => rules.Any(rule => rule(one)))];
        FailIf(partitions.Length == 0, "Could not match any topic-partitions with the specified filters");
        var offsets = await Admin.Logs.ListOffsetsAsync(partitions, spec);
        foreach (TopicPartition partition in partitions.OrderBy(one => $"{one}", StringComparer.Ordinal))
        {
            if (offsets[partition] is { IsOk: false } failed)
            {
                Warn($"Skip getting offsets for topic-partition {partition} due to error: {failed.WithClass()}");
            }
            else if (offsets[partition].Value.Offset is >= 0 and long offset)
            {
                Print($"{partition.Topic}:{partition.Partition}:{offset}");
            }
        }
    }

    private static OffsetSpec ParseTime(string text) => text switch
    {
        "-1" or "latest" => OffsetSpec.Latest,
        "-2" or "earliest" => OffsetSpec.Earliest,
        "-3" or "max-timestamp" => OffsetSpec.MaxTimestamp,
        "-4" or "earliest-local" => OffsetSpec.EarliestLocal,
        "-5" or "latest-tiered" => OffsetSpec.LatestTiered,
        "-6" or "earliest-pending-upload" => OffsetSpec.EarliestPendingUpload,
        _ when long.TryParse(text, out long ms) => OffsetSpec.Raw(ms),
        _ => throw new CommandException($"Malformed time argument {text}. Please use -1 or latest / -2 or earliest / "
            + "-3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, "
            + "or a specified long format timestamp"),
    };

    private static Func<TopicPartition, bool> ParseRule(string rule)
    {
        string[] parts = rule.Split(':', 2);
        string[] range = (parts.Length == 2 ? parts[1] : "").Split('-', 2);
        FailIf(!range.All(bound => bound.All(char.IsAsciiDigit)), $"Invalid rule specification: {rule}");
        Func<string, bool> matches = KafkaText.TopicFilter(parts[0] == "" ? null : parts[0]);
        int first = range[0] == "" ? 0 : KafkaText.ParseInt(range[0]);
        int last = range switch
        {
            [.., ""] => int.MaxValue,
            [_, var end] => KafkaText.ParseInt(end) - 1,
            _ => first,
        };
        return one => one.Partition >= first && one.Partition <= last && matches(one.Topic);
    }

    private Func<TopicPartition, bool> TopicRule()
    {
        int[] numbers = [.. Args.Items("partitions").Select(text => int.TryParse(text, out int number)
            ? number
            : throw new CommandException("--partitions expects a comma separated list of numeric partition ids, "
                + $"but received: {Args["partitions"]}"))];
        Func<string, bool> matches = KafkaText.TopicFilter(Args["topic"]);
        return one => (numbers.Length == 0 || numbers.Contains(one.Partition)) && matches(one.Topic);
    }
}
