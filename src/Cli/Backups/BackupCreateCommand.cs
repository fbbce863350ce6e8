using System.CommandLine;
using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Backup.Clusters;
using KRaftSharp.Server.Backup.Creating;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Cli.Backups;

/// <summary><c>backup create</c>: adds one point, or one after another.</summary>
internal sealed class BackupCreateCommand
{
    private readonly Argument<string> _url = BackupSession.UrlArgument();
    private readonly Option<FileInfo?> _metrics = MetricsFile.Option();

    private readonly Option<string?> _topics = new("--topics")
    {
        Description = "Only the topics whose whole name matches this regular expression",
        HelpName = "regex",
    };

    private readonly Option<string?> _every = new("--every")
    {
        Description = "Add a point at this interval, such as 5m, until the command is stopped",
        HelpName = "duration",
    };

    public static Command Create(ClusterOptions options)
    {
        BackupCreateCommand create = new();
        Command command = new("create", "Add a point: the new records, and the topics and group offsets of now")
        {
            create._url, create._topics, create._every, create._metrics,
        };
        return command.Run(options, create.RunAsync);
    }

    private Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        TopicPattern topics = new(context.Value(_topics));
        TimeSpan? every = context.Value(_every) is { } text ? Quantities.ParseDuration(text) : null;
        Usage.RejectIf(every < TimeSpan.FromMilliseconds(1), "--every must be longer than zero");
        return BackupSession.RunAsync(context, context.Required(_url), createsFolder: true, async session =>
        {
            await using ClusterLink link = session.Connect();
            PointCreation creation = new(session.Archive, new ClusterSource(link));
            await (every is { } interval ? RepeatAsync(context, interval, AddAsync, cancellation) : AddAsync());
            return 0;

            async Task AddAsync()
            {
                PointSummary point = await session.Display.DuringAsync(() => creation.RunAsync(topics, cancellation));
                Print(context, session, point);
                MetricsFile.Write(context.Value(_metrics), session.Archive.Name, point);
            }
        });
    }

    /// <summary>Repeats until a signal. A wrong address or login ends the first round; later failures can pass.
    /// </summary>
    private static async Task RepeatAsync(
        ToolContext context, TimeSpan interval, Func<Task> add, CancellationToken cancellation)
    {
        try
        {
            for (bool isFirst = true; ; isFirst = false)
            {
                long startedAt = Stopwatch.GetTimestamp();
                try
                {
                    await add();
                }
                catch (Exception error) when (
                    error is OvertakenException || (!isFirst && error is KafkaException or ObjectStoreException))
                {
                    CommandErrors.PrintError(
                        context, error.Message, (error as KafkaException)?.Code ?? ErrorCode.None,
                        "this point is left out, and the next one has its records");
                }

                long waitMs = (long)(interval - Stopwatch.GetElapsedTime(startedAt)).TotalMilliseconds;
                await Task.Delay(TimeExtensions.TimerDelay(Math.Max(waitMs, 0)), cancellation);
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // A signal is the ordinary end.
        }
    }

    private static void Print(ToolContext context, BackupSession session, PointSummary point)
    {
        Cell time = BackupSession.TimeOf(point.Time);
        if (context.Screen.IsTsv)
        {
            context.Screen.Show(BackupCommand.Table([point]));
            return;
        }

        context.Done(
            $"added the point {time.Text}: {Amounts.Of(point.Topics, "topic")}, {Amounts.Bytes(point.Bytes)} of new "
            + $"records {session.Display.Speed(point.Bytes)}"
            + (point.Lost > 0 ? $"; {Amounts.Of(point.Lost, "offset")} lost" : ""),
            ("time", time), ("topics", point.Topics), ("bytes", point.Bytes), ("lost", point.Lost));
    }
}
