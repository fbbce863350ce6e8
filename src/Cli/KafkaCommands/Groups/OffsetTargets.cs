using System.Globalization;
using KRaftSharp.Cli.Groups;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Computes the new offsets of <c>--reset-offsets</c> (KIP-122).</summary>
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
        if (args["from-file"] is { } file)
        {
            return await ClampAsync(OffsetFile.Parse(file, TextFile.Read(file), group, static _ => { }));
        }

        TopicPartition[] partitions = args.Has("all-topics") ? [.. current.Keys]
            : args.Has("topic") ? [.. (await Task.WhenAll(args.All("topic").Select(one => PartitionsAsync(admin, one))))
                .SelectMany(found => found).Distinct()]
            : throw KafkaArguments.Error("One of the reset scopes should be defined: --all-topics, --topic.");
        Dictionary<TopicPartition, long> ends = await OffsetsAsync(partitions, OffsetSpec.Latest);
        return Array.Find(Scenarios, one => args.Has(one)) switch
        {
            "to-latest" => ends,
            "to-earliest" => await OffsetsAsync(partitions, OffsetSpec.Earliest),
            "to-current" => Each(one => current.GetValueOrDefault(one, ends[one])),
            "to-offset" => await ClampAsync(Each(_ => args.Number<long>("to-offset")!.Value)),
            "shift-by" => await ClampAsync(Each(one => current.TryGetValue(one, out long offset)
                ? long.CreateSaturating((Int128)offset + args.Number<long>("shift-by")!.Value)
                : throw KafkaArguments.Error(
                    $"Cannot shift offset for partition {one} since there is no current committed offset"))),
            "to-datetime" => await AtTimeAsync(ends, ParseTime(args["to-datetime"]!)),
            "by-duration" => JavaDuration.TryParse(args["by-duration"]!, out TimeSpan age)
                ? await AtTimeAsync(ends, DateTimeOffset.UtcNow - age)
                : throw new CommandException("Text cannot be parsed to a Duration. The format is PnDTnHnMnS."),
            _ => throw KafkaArguments.Error(
                $"Option '[reset-offsets]' requires one of the following scenarios: [{Scenarios.Joined("], [")}]"),
        };

        Dictionary<TopicPartition, long> Each(Func<TopicPartition, long> offset) =>
            partitions.ToDictionary(one => one, offset);
    }

    private static DateTimeOffset ParseTime(string text) =>
        text.Contains('T') && text.Contains('.')
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new CommandException($"Unparseable date: \"{text}\". Error parsing timestamp: it does not have the "
                + "ISO8601 format YYYY-MM-DDThh:mm:ss.sss");

    private async Task<Dictionary<TopicPartition, long>> AtTimeAsync(
        Dictionary<TopicPartition, long> ends, DateTimeOffset time)
    {
        Dictionary<TopicPartition, long> found = await OffsetsAsync(ends.Keys, OffsetSpec.At(time));
        foreach (TopicPartition one in ends.Keys.Where(one => found[one] < 0))
        {
            io.Output.WriteLine($"\nWarn: Partition {one.Partition} from topic {one.Topic} is empty. "
                + "Falling back to latest known offset.");
            found[one] = ends[one];
        }

        return found;
    }

    private async Task<Dictionary<TopicPartition, long>> ClampAsync(Dictionary<TopicPartition, long> wanted)
    {
        Dictionary<TopicPartition, long> starts = await OffsetsAsync(wanted.Keys, OffsetSpec.Earliest);
        Dictionary<TopicPartition, long> ends = await OffsetsAsync(wanted.Keys, OffsetSpec.Latest);
        return wanted.ToDictionary(one => one.Key, one =>
        {
            long offset = Math.Min(Math.Max(one.Value, starts[one.Key]), ends[one.Key]);
            if (offset != one.Value)
            {
                io.Error.WriteLine($"WARN New offset ({one.Value}) is outside the log of topic partition {one.Key}. "
                    + $"Value will be set to {offset}");
            }

            return offset;
        });
    }

    private async Task<Dictionary<TopicPartition, long>> OffsetsAsync(ICollection<TopicPartition> all, OffsetSpec spec)
    {
        // A partition without a leader would delay the error until the timeout.
        var topics = await admin.Topics.DescribeAsync(all.Select(one => one.Topic));
        string offline =
            all.Where(one => topics[one.Topic].IsOk && topics[one.Topic].Value.Find(one.Partition)?.LeaderId < 0)
                .Joined();
        if (offline != "")
        {
            throw new KafkaException(ErrorCode.LeaderNotAvailable, $"The partitions \"{offline}\" have no leader");
        }

        var found = await admin.Logs.ListOffsetsAsync(all, spec);
        string missing = found.Keys.Where(one => found[one].Error == ErrorCode.UnknownTopicOrPartition).Joined();
        return missing == ""
            ? found.ToDictionary(one => one.Key, one => one.Value.Value.Offset)
            : throw new CommandException($"The partitions \"{missing}\" do not exist");
    }
}
