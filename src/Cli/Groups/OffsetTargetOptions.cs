using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Input;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Resetting;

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

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <exception cref="ArgumentException">The options give no target, or several.</exception>
    public ResetRequest RequestFor(ToolContext context, string group) => new(group, Parse(context))
    {
        IsTimeANumber = DoubtfulNumber(context) is not null,
        SourceGroup = context.Value(_source),
        Offsets = context.Value(_file) is { } file
            ? OffsetFile.Parse(file.Name, TextFile.Read(file.FullName), group, context.Warn)
            : null,
    };

    private ResetTarget Parse(ToolContext context) =>
        Array.FindAll(All, option => context.Arguments.GetResult(option) is { Implicit: false }) switch
        {
            [] => throw new ArgumentException($"no target: give one of {Names(All, ", ")}"),
            [_, _, ..] given => throw new ArgumentException($"give one of {Names(given, " and ")}"),
            _ when context.Value(_offset) is { } offset => new(ResetKind.Offset, offset),
            _ when context.Value(_shift) is { } shift => new(ResetKind.Shift, shift),
            _ when context.Value(_current) => new(ResetKind.Shift, 0),
            _ when DoubtfulNumber(context) is { } ms => new(ResetKind.Time, ms),
            _ when context.Value(_time) is { } time => ResetTarget.At(context.Time(time)),
            _ when context.Value(_duration) is { } age => ResetTarget.At(context.TimeAgo(age)),
            _ => new(context.Value(_earliest) ? ResetKind.Earliest : ResetKind.Latest),
        };

    /// <summary>
    /// Returns the time if it is a number that may be a mistake, such as Unix seconds in place of milliseconds.
    /// <c>GroupReset</c> decides whether to accept it, because that depends on the timestamps in the topic.
    /// </summary>
    private long? DoubtfulNumber(ToolContext context) =>
        long.TryParse(context.Value(_time)?.TrimStart('@'), CultureInfo.InvariantCulture, out long ms)
        && UnixTime.Mistake(ms) is not null
            ? ms
            : null;

    private static string Names(Option[] options, string separator) =>
        string.Join(separator, options.Select(option => option.Name));
}
