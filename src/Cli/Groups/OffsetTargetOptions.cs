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

    private Option[] All => [_earliest, _latest, _current, _offset, _time, _shift, _duration, _file];

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <summary>Returns the target offset of each partition, clamped to the range of its log.</summary>
    /// <param name="named">The partitions on the command line; none for all of the file or of the group.</param>
    public async Task<Dictionary<TopicPartition, long>> ResolveAsync(
        ToolContext context, KafkaAdmin admin, string group, HashSet<TopicPartition> named,
        IReadOnlyDictionary<TopicPartition, long> current, CancellationToken cancellation)
    {
        ResetTarget target = Parse(context);
        if (named.Count == 0 && context.Value(_file) is null)
        {
            string[] stored = [.. current.Keys.Select(one => one.Topic)];
            var topics = await admin.Topics.DescribeAsync(stored.Distinct(), cancellation);
            Confirmation.Tell(context, GroupEffects.OfResetWithoutTopics(
                target, stored, name => topics[name].IsOk ? topics[name].Value.Partitions.Count : 0));
        }

        Dictionary<TopicPartition, ResetTarget> targets = context.Value(_file) is { } file
            ? OffsetFile.Parse(file.Name, TextFile.Read(file.FullName), group, context.Warn)
                .Where(pair => named.Count == 0 || named.Contains(pair.Key))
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
