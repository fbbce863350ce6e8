using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Operations;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>The movement of a group towards the end of its topics.</summary>
[JsonConverter(typeof(GroupProgressJson))]
internal enum GroupProgress
{
    NoOffsets,
    Unknown,
    CaughtUp,
    KeepingUp,
    CatchingUp,
    FallingBehind,
    Measuring,
    NoProgress,

    /// <summary>A partition's records have waited for a minute, and its member has stopped or moved past it.</summary>
    Stuck,
}

/// <summary>Writes a <see cref="GroupProgress"/> in snake case.</summary>
internal sealed class GroupProgressJson() : JsonStringEnumConverter<GroupProgress>(JsonNamingPolicy.SnakeCaseLower);

/// <summary>A group in the list, with the one judgement of its progress that the console and the tool show.</summary>
/// <param name="StalledMs">The longest time for which a partition with unread records has not moved.</param>
internal sealed record GroupRow(
    string Id, string Type, string State, int Coordinator, int? Members, string[] Topics, int Partitions, long? Lag,
    double? Rate, double? ProduceRate, long? LastCommitAgeMs = null, long? StalledMs = null)
{
    // A consumer commits only every few seconds, so a healthy one has some lag too.
    private const int UsualLagSeconds = 10;

    private static readonly (GroupProgress, string) Standstill = (GroupProgress.NoProgress, "No progress");

    public double? CatchUpSeconds => Behind.Counted switch
    {
        _ when !Behind.IsComplete => null,
        0 => 0,
        _ when HasStopped || StalledMs is not null => null,
        _ => double.IsFinite(SecondsLeft) ? SecondsLeft : null,
    };

    public GroupProgress Progress { get; init; }

    public string? ProgressText { get; init; }

    /// <summary>The verdict for a caller who sees a lag that has appeared since the sample of this row.</summary>
    public GroupProgress NewLagProgress => OfNewLag.Progress;

    public string NewLagProgressText => OfNewLag.Text;

    /// <summary>The kind of its members, or null if they read topics.</summary>
    public string? Purpose { get; init; }

    /// <summary>The partitions that stand still because their member reads a backlog in another one.</summary>
    public int WaitingPartitions { get; init; }

    /// <summary>The partitions of its topics that the lag leaves out, because they have no committed offset.</summary>
    public int UncommittedPartitions { get; init; }

    /// <summary>Those of them that are not known to be empty. With any, the lag is only a lower bound.</summary>
    public int UncountedPartitions { get; init; }

    public long UncountedRecords { get; init; }

    /// <summary>A sentence on what the lag leaves out, or null.</summary>
    public string? LagCaveat => Behind.Caveat(IsShare);

    /// <summary>The lag with the records of the partitions that have no commit. The console shows this one.</summary>
    public long? FullLag => Whole.Full;

    /// <summary>A sentence on those records, or null.</summary>
    public string? FullLagNote => Whole.Note(IsShare);

    /// <summary>The operations that the caller may perform on the group.</summary>
    public string[] AuthorizedOperations { get; init; } = [];

    private bool IsShare => Type.Equals("share", StringComparison.OrdinalIgnoreCase);

    private GroupLag Whole { get; init; }

    private GroupLag Behind => new(Lag - Unassigned.Sum(one => one.Lag), UncountedPartitions, UncountedRecords);

    private double SecondsLeft => Math.Max(
        new Pace(Behind.Counted ?? 0, Rate ?? 0, (ProduceRate - Unassigned.Sum(one => one.ProduceRate)) ?? 0)
            .SecondsLeft(),
        Slowest?.SecondsLeft() ?? 0);

    private (GroupProgress Progress, string Text) OfNewLag =>
        this is { Members: 0, Rate: null or 0 } ? Standstill : (GroupProgress.Measuring, "Measuring");

    private Pace? Slowest { get; init; }

    /// <summary>The topics with lag that no member reads. They count in the figures, and not in the progress.</summary>
    private GroupTopicUsage[] Unassigned { get; init; } = [];

    private bool HasStopped { get; init; }

    private bool AwaitsCommit { get; init; }

    public static long? AgeOf(long? timeMs, long nowMs) => timeMs is { } ms ? Math.Max(0, nowMs - ms) : null;

    public static GroupRow Of(GroupUsage group) => new(
        group.Id, group.Type, group.State, group.Coordinator, null, [.. group.Topics.Select(one => one.Topic)],
        group.Topics.Sum(one => one.Partitions),
        group.Topics is [_, ..] all && all.All(one => one.Lag is not null) ? all.Sum(one => one.Lag) : null,
        group.Topics.Any(one => one.Rate is not null) ? group.Topics.Sum(one => one.Rate) : null,
        group.Topics.Any(one => one.Rate is not null)
            ? group.Topics.Sum(one => one.ProduceRate) + AssignedWithoutCommit(group).Sum(one => one.ProduceRate)
            : null)
    {
        UncountedPartitions = AssignedWithoutCommit(group).Sum(one => one.UncountedPartitions),
        UncountedRecords = AssignedWithoutCommit(group).Sum(one => one.UncountedRecords),
        AwaitsCommit = group.Topics.All(one => one.AwaitsCommit || one.IsUnassigned),
        Unassigned = Array.FindAll(group.Topics, one => one.IsUnassigned && one.Lag > 0),
        Whole = GroupLag.Sum(group.Lags().Select(one => one.Lag).DefaultIfEmpty(new GroupLag(Counted: null))),
        Slowest = group.Slowest,
        HasStopped = group.HasStopped,
        Purpose = group.Purpose,
    };

    /// <param name="emptyLag">The part of the lag that holds no record for the group.</param>
    public GroupRow Judge(long emptyLag)
    {
        string missing = IsShare ? "start offset" : "commit";
        (GroupProgress, string) partial =
            (GroupProgress.Unknown, $"Unknown: no {missing} in {Amounts.Of(UncountedPartitions, "partition")}");
        (GroupProgress progress, string text) = this switch
        {
            { StalledMs: { } ms } => (GroupProgress.Stuck, $"Stuck for {Roughly(ms / 1000.0)}"),
            { Partitions: 0 } => (GroupProgress.NoOffsets, Purpose ?? "No offsets"),
            { Lag: null } => (GroupProgress.Unknown, "Unknown"),
            _ when Unassigned.Length == Topics.Length => Standstill,
            _ when Behind.IsCaughtUp(emptyLag) => (GroupProgress.CaughtUp, "Caught up"),
            _ when Behind.Counted <= emptyLag => partial,

            // No members in a Stable group mean that they have just left: the state is from the last sample, and the
            // number of members is current.
            { HasStopped: true } or { Members: 0, State: "Stable" } or { Rate: 0, AwaitsCommit: false } => Standstill,
            { Rate: null or 0 } => OfNewLag,
            { Slowest: null } when Behind.Counted < Rate * UsualLagSeconds =>
                Behind.IsComplete ? (GroupProgress.KeepingUp, "Keeping up") : partial,
            { CatchUpSeconds: { } seconds } => (GroupProgress.CatchingUp, $"Catches up in {Roughly(seconds)}"),
            _ when double.IsFinite(SecondsLeft) => partial,
            _ => (GroupProgress.FallingBehind, "Falling behind"),
        };
        string note = (progress, WaitingPartitions) switch
        {
            (GroupProgress.Stuck or GroupProgress.CaughtUp or GroupProgress.Unknown, _) or (_, 0) => "",
            (_, 1) => " (1 partition waits for its turn)",
            (_, int count) => $" ({count} partitions wait for their turn)",
        };
        string unread = Unassigned switch
        {
            [] => "",
            [var one] => $"; no member reads {one.Topic}",
            var all => $"; no member reads {all.Length} of its topics",
        };
        return this with { Progress = progress, ProgressText = text + note + unread };
    }

    private static IEnumerable<UncommittedUsage> AssignedWithoutCommit(GroupUsage group) =>
        group.Uncommitted.Where(one => !one.IsUnassigned);

    private static string Roughly(double seconds)
    {
        (double count, string unit) = seconds switch
        {
            < 60 => (Math.Max(1, seconds), "s"),
            < 2 * 3600 => (seconds / 60, "min"),
            < 48 * 3600 => (seconds / 3600, "h"),
            _ => (seconds / (24 * 3600), "d"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(count)} {unit}");
    }
}
