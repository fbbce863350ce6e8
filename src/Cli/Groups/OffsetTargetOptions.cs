using System.CommandLine;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Groups;

/// <summary>The mutually exclusive options that select the target of an offset reset.</summary>
internal sealed class OffsetTargetOptions
{
    private readonly Option<bool> _earliest = new("--to-earliest") { Description = "Reset to the start of the log" };

    private readonly Option<bool> _latest = new("--to-latest") { Description = "Reset to the end of the log" };

    private readonly Option<bool> _current = new("--to-current")
    {
        Description = "Keep the committed offsets, but clamp them to the range of the log",
    };

    private readonly Option<long?> _offset = new("--to-offset") { Description = "Reset to this offset" };

    private readonly Option<string?> _time = new("--to-datetime", "--since")
    {
        Description = $"Reset to the first record at or after this time: {TimeText.Examples}",
    };

    private readonly Option<long?> _shift = new("--shift-by") { Description = "Move forward by N, or back by -N" };

    private readonly Option<string?> _duration = new("--by-duration")
    {
        Description = "Reset to the current time minus this duration (15m, 2h, 7d, PT15M)",
    };

    private readonly Option<FileInfo?> _file = new("--from-file")
    {
        Description = "A CSV file with rows of topic,partition,offset or group,topic,partition,offset",
    };

    private readonly Option<string?> _source = new("--to-group")
    {
        Description = "Reset to the offsets of this other group, which stays as it is and may be running",
        HelpName = "group",
    };

    private Option[] All => [_earliest, _latest, _current, _offset, _time, _shift, _duration, _file, _source];

    /// <summary>Returns the group whose offsets are copied, or null.</summary>
    public string? SourceOf(ToolContext context) => context.Value(_source);

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <summary>Returns the target offset of each partition, clamped to the range of its log.</summary>
    /// <param name="named">The partitions on the command line; none for all of the file or of the group.</param>
    public async Task<Dictionary<TopicPartition, long>> ResolveAsync(
        ToolContext context, KafkaAdmin admin, string group, HashSet<TopicPartition> named,
        IReadOnlyDictionary<TopicPartition, long> current, CancellationToken cancellation)
    {
        ResetTarget target = Parse(context);
        IEnumerable<KeyValuePair<TopicPartition, long>>? given = null;
        if (context.Value(_file) is { } file)
        {
            given = OffsetFile.Parse(file.Name, TextFile.Read(file.FullName), group, context.Warn);
        }
        else if (SourceOf(context) is { } source)
        {
            var copied = await OffsetsOfAsync(admin, source, cancellation);
            string[] lacking =
                [.. (named.Count == 0 ? current.Keys : named).Except(copied.Keys).Select(one => $"{one}")];
            if (lacking.Length > 0)
            {
                throw new ToolException(
                    $"nothing was reset: group '{source}' has no offset for {string.Join(", ", lacking)}",
                    "name only the other partitions after the group id, such as orders:0,1");
            }

            given = copied;
        }
        else if (named.Count == 0)
        {
            string[] stored = [.. current.Keys.Select(one => one.Topic)];
            var topics = await admin.Topics.DescribeAsync(stored.Distinct(), cancellation);
            Confirmation.Tell(context, GroupEffects.OfResetWithoutTopics(
                target, stored, name => topics[name].IsOk ? topics[name].Value.Partitions.Count : 0));
        }

        Dictionary<TopicPartition, ResetTarget> targets = given is not null
            ? given.Where(pair => named.Count == 0 || named.Contains(pair.Key))
                .ToDictionary(pair => pair.Key, pair => new ResetTarget(ResetKind.Offset, pair.Value))
            : (named.Count == 0 ? current.Keys : named).ToDictionary(partition => partition, _ => target);
        return await LogOffsets.PlanResetAsync(admin, targets, current, cancellation) switch
        {
            { Leaderless: [_, ..] offline } => throw new ToolException(
                $"nothing was reset: there is no leader for {string.Join(", ", offline)}",
                "start their brokers, or name only the other partitions", ErrorCode.LeaderNotAvailable),
            { Uncommitted: [_, ..] missing } => throw new ToolException(
                $"the group has no committed offset for {string.Join(", ", missing)}",
                "use --to-earliest, --to-latest, --to-offset or --to-datetime instead"),
            var plan => plan.Offsets.ToDictionary(pair => pair.Key, pair => pair.Value.Offset),
        };
    }

    private static async Task<Dictionary<TopicPartition, long>> OffsetsOfAsync(
        KafkaAdmin admin, string source, CancellationToken cancellation)
    {
        IReadOnlyList<GroupListing> groups = await admin.Groups.ListAvailableAsync(cancellation: cancellation);
        bool isShare = groups.Any(one => one.Id == source && one.Type == GroupType.Share);
        var offsets = await GroupLags.OffsetsAsync(admin, source, isShare, cancellation);
        if (offsets.Values.Any(one => one.Offset == GroupLags.Unreadable))
        {
            throw new ToolException(
                $"nothing was reset: some offsets of group '{source}' cannot be read now", "try again",
                ErrorCode.CoordinatorNotAvailable);
        }

        return GroupLags.Committed(offsets) is { Count: > 0 } committed ? committed : throw new ToolException(
            $"group '{source}' has no offsets to copy",
            Hints.Suggest(source, groups.Select(one => one.Id).Except([source]))
            ?? "name the group to change first, and the group with the offsets after --to-group",
            ErrorCode.GroupIdNotFound);
    }

    private ResetTarget Parse(ToolContext context) =>
        Array.FindAll(All, option => context.Arguments.GetResult(option) is { Implicit: false }) switch
        {
            [] => throw new ArgumentException($"no target: give one of {Names(All, ", ")}"),
            [_, _, ..] given => throw new ArgumentException($"give one of {Names(given, " and ")}"),
            _ when context.Value(_offset) is { } offset => new(ResetKind.Offset, offset),
            _ when context.Value(_shift) is { } shift => new(ResetKind.Shift, shift),
            _ when context.Value(_current) => new(ResetKind.Shift, 0),
            _ when context.Value(_time) is { } time => ResetTarget.At(context.Time(time)),
            _ when context.Value(_duration) is { } age => ResetTarget.At(context.TimeAgo(age)),
            _ => new(context.Value(_earliest) ? ResetKind.Earliest : ResetKind.Latest),
        };

    private static string Names(Option[] options, string separator) =>
        string.Join(separator, options.Select(option => option.Name));
}
