using System.Globalization;
using KRaftSharp.Cli.Groups;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Resetting;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Parses the options, and prints the warnings, of <c>--reset-offsets</c> (KIP-122).</summary>
internal sealed class OffsetTargets(KafkaAdmin admin, KafkaArguments args, ToolConfiguration io)
{
    public static readonly string[] Scenarios =
        ["to-offset", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "shift-by", "from-file"];

    /// <summary>Expands <c>topic</c> or <c>topic:0,1</c>.</summary>
    public static async Task<IEnumerable<TopicPartition>> PartitionsAsync(KafkaAdmin admin, string text) =>
        text.Split(':', 2) is [var topic, var numbers]
            ? numbers.Split(',').Select(one => int.TryParse(one, out int number)
                ? new TopicPartition(topic, number)
                : throw KafkaArguments.Error($"Invalid partition '{one}' specified in topic arg '{text}'"))
            : (await admin.Topics.DescribeAsync(text)).AllPartitions();

    public async Task<Dictionary<TopicPartition, long>> PlanAsync(
        string group, Dictionary<TopicPartition, long> current)
    {
        Dictionary<TopicPartition, ResetTarget> targets = await TargetsAsync(group, current);
        var topics = await admin.Topics.DescribeAsync(targets.Keys.Select(one => one.Topic));
        string missing = targets.Keys.Where(one => topics[one.Topic].Error == ErrorCode.UnknownTopicOrPartition
            || topics[one.Topic].Value.Find(one.Partition) is null).Joined();
        ResetPlan<TopicPartition> plan = missing == ""
            ? await GroupReset.LocateAsync(new ResetFacts(admin), targets, current)
            : throw new CommandException($"The partitions \"{missing}\" do not exist");
        foreach ((TopicPartition one, (long offset, long wanted)) in plan.Offsets)
        {
            if (offset != wanted && targets[one].Kind == ResetKind.Time)
            {
                io.Output.WriteLine($"\nWarn: Partition {one.Partition} from topic {one.Topic} is empty. "
                    + "Falling back to latest known offset.");
            }
            else if (offset != wanted)
            {
                io.Error.WriteLine($"WARN New offset ({wanted}) is outside the log of topic partition {one}. "
                    + $"Value will be set to {offset}");
            }
        }

        return plan switch
        {
            { Leaderless: [_, ..] offline } => throw new KafkaException(
                ErrorCode.LeaderNotAvailable, $"The partitions \"{offline.Joined()}\" have no leader"),
            { Uncommitted: [var one, ..] } => throw KafkaArguments.Error(
                $"Cannot shift offset for partition {one} since there is no current committed offset"),
            // Kafka's --to-current keeps even an offset outside the log, and takes the end if there is none.
            _ => plan.Offsets.ToDictionary(one => one.Key, one =>
                args.Has("to-current") ? current.GetValueOrDefault(one.Key, one.Value.Offset) : one.Value.Offset),
        };
    }

    private async Task<Dictionary<TopicPartition, ResetTarget>> TargetsAsync(
        string group, Dictionary<TopicPartition, long> current)
    {
        if (args["from-file"] is { } file)
        {
            return OffsetFile.Parse(file, TextFile.Read(file), group, static _ => { })
                .ToDictionary(one => one.Key, one => new ResetTarget(ResetKind.Offset, one.Value));
        }

        if (!args.Has("all-topics", "topic"))
        {
            throw KafkaArguments.Error("One of the reset scopes should be defined: --all-topics, --topic.");
        }

        IEnumerable<TopicPartition> partitions = args.Has("all-topics")
            ? current.Keys
            : (await Task.WhenAll(args.All("topic").Select(one => PartitionsAsync(admin, one)))).SelectMany(all => all);
        ResetTarget target = Array.Find(Scenarios, one => args.Has(one)) switch
        {
            "to-latest" or "to-current" => new(ResetKind.Latest),
            "to-earliest" => new(ResetKind.Earliest),
            "to-offset" => new(ResetKind.Offset, args.Number<long>("to-offset")!.Value),
            "shift-by" => new(ResetKind.Shift, args.Number<long>("shift-by")!.Value),
            "to-datetime" => ResetTarget.At(ParseTime(args["to-datetime"]!)),
            "by-duration" => JavaDuration.TryParse(args["by-duration"]!, out TimeSpan age)
                ? ResetTarget.At(DateTimeOffset.UtcNow, minus: age)
                : throw new CommandException("Text cannot be parsed to a Duration. The format is PnDTnHnMnS."),
            _ => throw KafkaArguments.Error(
                $"Option '[reset-offsets]' requires one of the following scenarios: [{Scenarios.Joined("], [")}]"),
        };
        return partitions.Distinct().ToDictionary(one => one, _ => target);
    }

    private static DateTimeOffset ParseTime(string text) =>
        text.Contains('T') && text.Contains('.')
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new CommandException($"Unparseable date: \"{text}\". Error parsing timestamp: it does not have the "
                + "ISO8601 format YYYY-MM-DDThh:mm:ss.sss");
}
