using System.CommandLine;
using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Clusters;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Remote;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Cli.Backups;

/// <summary>The backup of one command, with its progress display.</summary>
internal sealed class BackupSession
{
    private readonly ToolContext _context;

    private BackupSession(ToolContext context, IObjectStore store, ProgressDisplay display)
    {
        (_context, Display) = (context, display);
        BackupServices services = new(TimeProvider.System, new Prng((ulong)Random.Shared.NextInt64()), display.Warn)
        {
            Progress = display.Progress,
            BeforeFile = new GarbageLimit().CollectIfDue,
            Process = ProcessName.Own(),
            HasEnded = ProcessName.HasEnded,
        };
        Archive = new BackupArchive(store, services);
    }

    public BackupArchive Archive { get; }

    public ProgressDisplay Display { get; }

    public static Argument<string> UrlArgument() =>
        new("url") { Description = "A directory, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX" };

    /// <summary>Shows the time of a point to the millisecond, so that it can be copied into <c>--until</c>.</summary>
    public static Cell TimeOf(long timeMs) => Cell.Of(timeMs, PointTime.TextOf(timeMs));

    /// <summary>Returns a backup's own failure as one of the tool, or null for any other exception.</summary>
    public static ToolException? Explain(Exception error) => error switch
    {
        BackupException refused => new(refused.Message, refused.Hint),
        ObjectStoreException failed => new(failed.Message, failed.Error switch
        {
            ObjectStoreError.Full => "the earlier restore points are safe; 'kraftsharp backup prune' can free space",
            ObjectStoreError.Denied =>
                "check the permissions on the directory or the bucket, and the AWS_ or AZURE_ variables",
            ObjectStoreError.Archived => "bring the object back, and remove the lifecycle rule that archives objects",
            ObjectStoreError.Locked => "keep the restore points for longer than the store locks them",
            ObjectStoreError.Rejected => "compare the options of the URL with the region and the rules of the bucket",
            ObjectStoreError.NoStore =>
                "check the URL; for a directory that its volume is mounted, and for S3 AWS_ENDPOINT_URL and AWS_REGION",
            _ => "check the URL, and for S3 the variables AWS_ENDPOINT_URL and AWS_REGION",
        }),
        _ => null,
    };

    public static async Task<int> RunAsync(
        ToolContext context, string url, bool createsFolder, Func<BackupSession, Task<int>> action)
    {
        try
        {
            using IObjectStore store = ToolStores.Open(url, createsFolder);
            using ProgressDisplay display = new(context);
            return await action(new BackupSession(context, store, display));
        }
        catch (Exception error) when (Explain(error) is { } explained)
        {
            throw explained;
        }
    }

    /// <summary>Runs a step with its progress display, and fails if it stalls.</summary>
    public Task<T> WatchAsync<T>(
        TimeSpan maxStall, Func<CancellationToken, Task<T>> step, CancellationToken cancellation) =>
        Display.DuringAsync(() => StallWatch.RunAsync(Archive, maxStall, step, cancellation));

    /// <summary>Connects to the cluster. A <c>--timeout-ms</c> also limits the retries.</summary>
    public ClusterLink Connect()
    {
        AdminOptions options = _context.Config().Build(AdminOptions.FromProperties);
        long retryMs = _context.HasTimeout ? (long)options.ApiTimeout.TotalMilliseconds : Archive.Services.RetryMs;
        return new ClusterLink(options, Archive.Services with { RetryMs = retryMs });
    }

    /// <summary>Prints a line to standard output, or to standard error if the output is JSON or TSV.</summary>
    public void Note(string text)
    {
        if (_context.Screen is { IsJson: false, IsTsv: false } screen)
        {
            screen.PrintNote(text);
        }
        else
        {
            Display.Warn(text);
        }
    }
}
