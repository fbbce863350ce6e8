using System.CommandLine;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Upkeep;
using KRaftSharp.Cli.Output;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Cli.Backups;

/// <summary><c>backup</c>: creates, lists, verifies and prunes the restore points of a backup.</summary>
internal static class BackupCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("backup", "Save a running cluster to a directory or object storage, and manage the backup")
        {
            BackupCreateCommand.Create(options), BackupListCommand.Create(options), Verify(options), Prune(options),
        });

    public static string[] Columns => ["time", "topics", "bytes", "lost"];

    public static Report Table(IEnumerable<PointSummary> points, string empty = "the backup has no restore point") =>
        new Report(Columns) { Empty = empty }.AddRange(points.Select(RowOf));

    public static Cell[] RowOf(PointSummary point) =>
    [
        BackupSession.TimeOf(point.Time), point.Topics, Cell.Bytes(point.Bytes),
        ((Cell)point.Lost).As(point.Lost > 0 ? Tone.Bad : Tone.Plain),
    ];

    /// <summary>Names the losses that nobody has accepted.</summary>
    public static void WarnOfLosses(ToolContext context, IEnumerable<VanishedRecords> losses)
    {
        foreach (VanishedRecords loss in losses.Where(one => one.HoldsPoint))
        {
            context.Warn($"topic {loss.Topic}: {loss.Describe()}");
        }
    }

    private static Command Verify(ClusterOptions options)
    {
        Argument<string> url = BackupSession.UrlArgument();
        StallOption stall = new();
        Command command = new(
            "verify", "Read every file of every restore point; name corrupt and missing ones") { url, stall };
        return command.Run(options, (context, cancellation) =>
            BackupSession.RunAsync(context, context.Required(url), createsFolder: false, async session =>
            {
                VerificationResult result = await session.WatchAsync(
                    stall.Read(context), token => Verification.RunAsync(session.Archive, token), cancellation);
                if (result.Damage.Count > 0 || context.Screen.IsJson || context.Screen.IsTsv)
                {
                    context.Screen.Show(new Report("file", "state").AddRange(result.Damage.Select(
                        Cell[] (file) => [file.Key, ((Cell)file.State).As(Tone.Bad)])));
                }

                if (result.Damage.Count > 0)
                {
                    throw new ToolException(
                        $"{session.Archive.Name} has {Amounts.Of(result.Damage.Count, "corrupt or missing file")}",
                        "take them from a copy, or begin a new backup at another URL: new restore points can need "
                        + "these files");
                }

                session.Note($"backup verified: {Amounts.Of(result.Points, "restore point")}, "
                    + $"{Amounts.Of(result.Files, "file")}, {Amounts.Bytes(result.Bytes)} "
                    + $"{session.Display.Speed(result.Bytes)}");
                return 0;
            }));
    }

    private static Command Prune(ClusterOptions options)
    {
        Argument<string> url = BackupSession.UrlArgument();
        Option<string?> before = new("--before")
        {
            Description = $"Remove the restore points before this time: {TimeText.Examples}",
            HelpName = "time",
        };
        Option<string?> age = new("--older-than")
        {
            Description = "Remove the restore points that are older than this, such as 30d",
            HelpName = "duration",
        };
        Option<bool> execute = new("--execute") { Description = "Apply changes (default: dry run)" };
        StallOption stall = new();
        Command command = new(
            "prune", "Remove old restore points, but never the newest, and the data that only they need")
        {
            url, before, age, execute, stall,
        };
        return command.Run(options, (context, cancellation) =>
        {
            long beforeMs = LimitOf(context, context.Value(before), context.Value(age));
            return BackupSession.RunAsync(context, context.Required(url), createsFolder: false, session =>
                session.WatchAsync(
                    stall.Read(context), token => PruneAsync(context, session, beforeMs, context.Value(execute), token),
                    cancellation));
        });
    }

    private static async Task<int> PruneAsync(
        ToolContext context, BackupSession session, long beforeMs, bool executes, CancellationToken cancellation)
    {
        Pruning plan = await Pruning.PlanAsync(session.Archive, beforeMs, cancellation);
        context.Screen.Show(Table(plan.Removed, "no restore point is removed"));
        foreach (PrunedTopic topic in plan.EndedTopics)
        {
            context.Warn(
                $"this removes the last restore point of {(topic.IsReplaced ? "an earlier " : "")}topic {topic.Name}, "
                + $"from {BackupSession.TimeOf(topic.LastTime).Text}");
        }

        if (plan.Holds.Length > 0)
        {
            WarnOfLosses(context, plan.Holds);
            context.Warn(
                $"the restore points from {PointTime.TextOf(plan.Holds.Min(one => one.Time))} on stay, until "
                + "'kraftsharp backup create --accept-loss' accepts that loss");
        }

        if (plan.Spared is { } spared)
        {
            context.Warn(
                $"the restore point {BackupSession.TimeOf(spared.Time).Text} stays, because no later one has a topic");
        }

        string amount = $"{Amounts.Of(plan.Removed.Count, "restore point")} and {Amounts.Bytes(plan.Bytes)} of data";
        if (executes)
        {
            await plan.ApplyAsync(cancellation);
            session.Note($"removed {amount}; the backup has {Amounts.Of(plan.Kept, "restore point")}");
        }
        else
        {
            context.Warn($"nothing was changed: add --execute to remove {amount}");
        }

        return 0;
    }

    private static long LimitOf(ToolContext context, string? time, string? age)
    {
        Usage.RejectIf(time is null == age is null, "give either --before or --older-than");
        if (time is not null)
        {
            return context.Time(time).ToUnixTimeMilliseconds();
        }

        Usage.RejectIf(Quantities.ParseDuration(age!) < TimeSpan.Zero, "--older-than must not be negative");
        return context.TimeAgo(age!).ToUnixTimeMilliseconds();
    }
}
