using System.CommandLine;
using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using BalanceConfigs = KRaftSharp.Quorum.Configs.BalanceConfigs;

namespace KRaftSharp.Cli.Cluster;

/// <summary><c>cluster empty-dir</c>: cordons a log directory (KIP-1066), and moves its replicas to the other
/// directories of the same broker (KIP-113), so that its disk can be removed.</summary>
internal sealed class EmptyDirCommand(ToolContext context, KafkaAdmin admin, int broker, string path)
{
    // The broker drops a move that fails, so the command asks again, but not without end.
    private const int MaxRequestsPerReplica = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(5);

    private readonly Dictionary<TopicPartition, int> _requests = [];

    public static Command Create(ClusterOptions options)
    {
        Argument<int> broker = new("broker") { Description = "Node id" };
        Argument<string> path = new("path") { Description = "The directory, as 'cluster log-dirs' prints it" };
        Option<bool> execute = new("--execute") { Description = "Apply changes (default: dry run)" };
        Command command = new("empty-dir", "Move all replicas of a log directory to its broker's other directories")
        {
            broker, path, execute,
        };
        return command.Run(options, async (context, cancellation) =>
        {
            await using KafkaAdmin admin = context.Admin();
            EmptyDirCommand run = new(context, admin, context.Required(broker), context.Required(path));
            return await (context.Value(execute) ? run.ExecuteAsync(cancellation) : run.ShowPlanAsync(cancellation));
        });
    }

    /// <summary>Returns the moves that are not running yet. The largest replica goes first, each to the directory with
    /// the most free space.</summary>
    /// <exception cref="ToolException">The other directories cannot take the replicas.</exception>
    internal static List<(LogDirReplica Replica, string To)> Plan(
        int broker, LogDirDescription source, IReadOnlyList<LogDirDescription> dirs)
    {
        string hint = $"add a disk, or move all replicas off the broker with 'kraftsharp balance --drain {broker}'";
        LogDirDescription[] targets =
            [.. dirs.Where(dir => dir.Path != source.Path && dir.State.IsOk && !dir.IsCordoned)];
        Dictionary<string, long> free = targets.ToDictionary(
            dir => dir.Path, dir => dir.UsableBytes < 0 ? long.MaxValue : DiskRoom.FreeOf(dir));
        HashSet<TopicPartition> leaving =
            [.. targets.SelectMany(dir => dir.Replicas).Where(one => one.IsFuture).Select(one => one.Partition)];
        List<(LogDirReplica, string)> moves = [];
        foreach (LogDirReplica replica in source.Replicas.Where(one => !leaving.Contains(one.Partition))
            .OrderByDescending(one => one.SizeBytes))
        {
            // A future replica is the copy of a move into the directory that is to be emptied. To cancel that move, ask
            // for a move to the directory that has the current replica.
            if (replica.IsFuture && dirs.FirstOrDefault(dir => dir.Replicas.Any(
                one => one.Partition == replica.Partition && !one.IsFuture)) is { } holder)
            {
                moves.Add((replica, holder.Path));
                continue;
            }

            (string to, long room) = free.Count > 0 ? free.MaxBy(dir => dir.Value) : throw new ToolException(
                $"broker {broker} has no other log directory that is online and not cordoned", hint);

            // Subtract one extra byte, so that empty replicas do not all go to the same one of several equally free
            // disks.
            free[to] = replica.SizeBytes <= room ? room - replica.SizeBytes - 1 : throw new ToolException(
                $"no other log directory of broker {broker} has space for {replica.Partition} "
                + $"({Amounts.Bytes(replica.SizeBytes)})", hint);
            moves.Add((replica, to));
        }

        return moves;
    }

    private async Task<int> ShowPlanAsync(CancellationToken cancellation)
    {
        (LogDirDescription source, IReadOnlyList<LogDirDescription> dirs) = await DescribeAsync(cancellation);
        Report report = new("partition", "size", "to") { Empty = "no replica needs a new move" };
        foreach ((LogDirReplica replica, string to) in Plan(broker, source, dirs))
        {
            report.Add(replica.Partition.ToString(), Cell.Bytes(replica.SizeBytes), to);
        }

        context.Screen.Show(report);
        context.Warn($"nothing was changed: add --execute to cordon and empty {source.Path}");
        return 0;
    }

    private async Task<int> ExecuteAsync(CancellationToken cancellation)
    {
        (LogDirDescription source, IReadOnlyList<LogDirDescription> dirs) = await DescribeAsync(cancellation);
        _ = Plan(broker, source, dirs); // so that an impossible plan changes nothing
        if (!source.IsCordoned)
        {
            // A dynamic value replaces the one in the broker's config file, so it must also list the directories that
            // are cordoned already.
            string cordoned =
                string.Join(',', dirs.Where(dir => dir.IsCordoned).Append(source).Select(dir => dir.Path));
            await admin.Configs.AlterAsync(
                ConfigResource.Broker(broker), [ConfigChange.Set(BalanceConfigs.Cordon, cordoned)],
                validateOnly: false, cancellation);
        }

        await EmptyAsync(cancellation);
        context.Warn("stray logs do not move: look for them with 'kraftsharp storage strays list' on the node");
        context.Warn($"to remove the disk, take it out of log.dirs, run 'kraftsharp cluster safe-to-restart {broker}', "
            + $"restart the node, and subtract it from {BalanceConfigs.Cordon}. The directory of the metadata log, by "
            + "default the first of log.dirs, can only be replaced");
        return context.Done(
            $"{source.Path} of broker {broker} is cordoned and has no replicas", ("broker", broker),
            ("path", source.Path), ("moved", _requests.Count));
    }

    private async Task EmptyAsync(CancellationToken cancellation)
    {
        using ProgressLine progress = new(context.Configuration);
        Stopwatch stalled = Stopwatch.StartNew();
        (int Replicas, long Lag) best = (int.MaxValue, long.MaxValue);
        for (int total = 0; ; await Task.Delay(Interval, cancellation))
        {
            (LogDirDescription source, IReadOnlyList<LogDirDescription> dirs) = await DescribeAsync(cancellation);
            int left = source.Replicas.Count;
            if (left == 0)
            {
                return;
            }

            long lag = dirs.SelectMany(dir => dir.Replicas).Where(one => one.IsFuture).Sum(one => one.OffsetLag);
            if (await RequestAsync(Plan(broker, source, dirs), cancellation))
            {
                lag = long.MaxValue; // the new moves have not shown their lag yet
            }

            if (left != best.Replicas || lag < best.Lag || lag == long.MaxValue)
            {
                best = (left, lag);
                stalled.Restart();
            }
            else if (stalled.Elapsed > MaxStall)
            {
                throw new ToolException(
                    $"the moves of {Amounts.Of(left, "replica")} have not caught up for {MaxStall.Minutes} minutes",
                    "they go on without this command; check replica.alter.log.dirs.io.max.bytes.per.second");
            }

            total = Math.Max(total, left);
            progress.Update(total - left, total, $"{Amounts.Of(left, "replica")} left");
        }
    }

    /// <summary>Returns true if the broker has accepted a move.</summary>
    private async Task<bool> RequestAsync(
        List<(LogDirReplica Replica, string To)> moves, CancellationToken cancellation)
    {
        foreach (TopicPartition partition in moves.Select(move => move.Replica.Partition))
        {
            if (_requests.GetValueOrDefault(partition) >= MaxRequestsPerReplica)
            {
                throw new ToolException(
                    $"broker {broker} does not move {partition}",
                    "its server log and 'kraftsharp cluster health' say why");
            }
        }

        var results = await admin.Logs.MoveToDirAsync(
            moves.ToDictionary(move => new TopicPartitionReplica(move.Replica.Partition, broker), move => move.To),
            cancellation);

        foreach ((TopicPartitionReplica replica, Outcome result) in results)
        {
            if (result.Error == ErrorCode.InvalidTopic)
            {
                throw new ToolException(
                    $"cannot move {replica.Partition}: with the suffix of a move, its name is too long for a folder",
                    "move this replica to another broker with 'kraftsharp partitions reassign', and run this command "
                    + "again");
            }

            // The broker does not serve a replica while it swaps or repairs its log. The next round looks again.
            if (result.Error == ErrorCode.NotLeaderOrFollower)
            {
                continue;
            }

            _requests[replica.Partition] = _requests.GetValueOrDefault(replica.Partition) + 1;

            // A replica that is not available has been deleted or reassigned since the plan.
            if (!result.IsOk && result.Error != ErrorCode.ReplicaNotAvailable)
            {
                throw new KafkaException(result.Error, $"cannot move {replica.Partition}: {result.Text}");
            }
        }

        return results.Values.Any(result => result.IsOk);
    }

    private async Task<(LogDirDescription Source, IReadOnlyList<LogDirDescription> Dirs)> DescribeAsync(
        CancellationToken cancellation)
    {
        IReadOnlyList<LogDirDescription> dirs =
            (await admin.Logs.DescribeDirsAsync([broker], cancellation))[broker].Value;
        return dirs.FirstOrDefault(dir => dir.Path == path.TrimEnd('/', '\\')) switch
        {
            null => throw new ToolException(
                $"broker {broker} has no log directory {path}",
                $"it has {string.Join(", ", dirs.Select(dir => dir.Path))}"),
            { State.IsOk: false } => throw new ToolException(
                $"{path} is offline, so its replicas cannot be read",
                "replace the disk, and the node copies them from the other brokers"),
            var source => (source, dirs),
        };
    }
}
