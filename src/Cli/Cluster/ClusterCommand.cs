using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Partitions;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli.Cluster;

/// <summary><c>cluster</c>: shows the health, brokers and log directories, and unregisters nodes.</summary>
internal static class ClusterCommand
{
    private static readonly TimeSpan CordonTimeout = TimeSpan.FromSeconds(3);

    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("cluster", "Inspect health, brokers and log directories, and unregister nodes")
        {
            HealthCommand.Create(options), Describe(options), LogDirs(options), EmptyDirCommand.Create(options),
            SafeToRestartCommand.Create(options), Unregister(options),
        });

    private static Command Describe(ClusterOptions options)
    {
        Command describe = new("describe", "Show the brokers");
        return describe.Run(options, async (context, admin, cancellation) =>
        {
            ClusterDescription cluster = await admin.Cluster.DescribeAsync(includeFenced: true, cancellation);
            IReadOnlyList<TopicView> topics = await admin.Topics.ListAsync(includeInternal: true, cancellation);
            ILookup<int, PartitionView> led = topics.SelectMany(topic => topic.Partitions).ToLookup(
                partition => partition.LeaderId);
            int[] cordoned = await CordonedAsync(context, admin, cluster, cancellation);
            Report brokers = new("broker", "address", "rack", "state", "leads", "replicas", "out of sync");
            foreach (BrokerNode broker in cluster.Brokers)
            {
                PartitionView[] copies = [.. topics.SelectMany(topic => topic.Partitions).Where(
                    partition => partition.Replicas.Contains(broker.Id))];
                int behind = copies.Count(partition => !partition.Isr.Contains(broker.Id));
                bool isLost = context.Outage.Current?.Unreachable.Contains(broker.Id) == true
                    || context.Cluster.Addresses.IsUnreachable(broker.Address);
                (string state, Tone tone) = broker.Id switch
                {
                    var id when cluster.Fenced.Contains(id) => ("fenced", Tone.Bad),
                    _ when isLost => ("unreachable", Tone.Bad),
                    var id when cordoned.Contains(id) => ("cordoned", Tone.Warning),
                    _ => ("active", Tone.Good),
                };
                brokers.Add(
                    broker.Id, broker.Address.ToString(), broker.Rack, Cell.Of(state, state).As(tone),
                    led[broker.Id].Count(), copies.Length,
                    ((Cell)behind).As(behind > 0 ? Tone.Warning : Tone.Plain));
            }

            Page page = new("cluster", cluster.ClusterId);
            if (context.Outage.Current is { } outage)
            {
                page.Fact("last known at", Cell.Time(outage.MetadataTimeMs ?? -1));
            }

            context.Screen.Show(page
                .Fact("brokers", cluster.Brokers.Count)
                .Fact("topics", topics.Count)
                .Fact("partitions", topics.Sum(topic => topic.Partitions.Count))
                .Add("brokerStates", brokers));
        });
    }

    /// <summary>
    /// Returns the cordoned brokers, which take no new replicas. Each broker must be asked, because only it reports
    /// whether its log directories are cordoned.
    /// </summary>
    private static async Task<int[]> CordonedAsync(
        ToolContext context, KafkaAdmin admin, ClusterDescription cluster, CancellationToken cancellation)
    {
        int[] live = context.Outage.Current is null
            ? [.. cluster.Brokers.Select(broker => broker.Id).Except(cluster.Fenced)]
            : [];
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(CordonTimeout);
        bool?[] found = await Task.WhenAll(live.Select(AskAsync));
        AddressFindings addresses = context.Cluster.Addresses;
        int[] lost = [.. cluster.Brokers.Where(one => addresses.IsUnreachable(one.Address)).Select(one => one.Id)];
        if (lost.Intersect(live).ToArray() is [_, ..] unreachable)
        {
            await CommandErrors.PrintWaitAsync(context, $"cannot reach broker {string.Join(", ", unreachable)}");
        }

        if (live.Where((_, at) => found[at] is null).Except(lost).ToArray() is [_, ..] unknown)
        {
            context.Warn($"a cordon of broker {string.Join(", ", unknown)} would not show: there was no response, or "
                + "this user lacks DESCRIBE on the cluster");
        }

        return [.. live.Where((_, at) => found[at] == true)];

        async Task<bool?> AskAsync(int id)
        {
            try
            {
                return (await new AdminCluster(admin, limit.Token).DescribeDirsAsync(id, [])).Dirs.Count == 0;
            }
            catch (Exception error) when (
                error is KafkaException or OperationCanceledException && !cancellation.IsCancellationRequested)
            {
                return null;
            }
        }
    }

    private static Command LogDirs(ClusterOptions options)
    {
        Option<int[]> brokers = new("--broker") { Description = "Only this broker; repeatable" };
        Option<bool> replicas = new("--replicas") { Description = "Show each replica and its size, largest first" };
        Command dirs = new("log-dirs", "Show the log directories of brokers and their usage") { brokers, replicas };
        return dirs.Run(options, async (context, admin, cancellation) =>
        {
            IEnumerable<int> wanted = context.Value(brokers) is { Length: > 0 } given
                ? given
                : (await admin.Cluster.DescribeAsync(includeFenced: false, cancellation)).Brokers.Select(
                    broker => broker.Id);
            var found =
                from one in context.SkipFailed("broker", await admin.Logs.DescribeDirsAsync(wanted, cancellation))
                orderby one.Key
                from dir in one.Value
                select (one.Key, dir);
            context.Screen.Show(context.Value(replicas) ? ReplicasOf(found) : DirsOf(found));
        });
    }

    private static Report DirsOf(IEnumerable<(int Broker, LogDirDescription Dir)> found)
    {
        Report report = new("broker", "folder", "state", "replicas", "size", "volume", "free");
        foreach ((int broker, LogDirDescription dir) in found)
        {
            string use = dir.IsCordoned ? "cordoned" : "online";
            report.Add(
                broker, dir.Path, dir.State.IsOk ? ((Cell)use).As(Tone.Good) : ((Cell)"offline").As(Tone.Bad),
                dir.Replicas.Count, Cell.Bytes(dir.Replicas.Sum(replica => replica.SizeBytes)),
                Cell.Bytes(dir.TotalBytes), Cell.Bytes(dir.UsableBytes));
        }

        return report;
    }

    private static Report ReplicasOf(IEnumerable<(int Broker, LogDirDescription Dir)> found)
    {
        Report report = new("broker", "partition", "size", "lag", "future", "folder");
        foreach ((int broker, LogDirDescription dir) in found)
        {
            foreach (LogDirReplica replica in dir.Replicas.OrderByDescending(one => one.SizeBytes)
                .ThenBy(one => one.Partition.Topic, StringComparer.Ordinal).ThenBy(one => one.Partition.Partition))
            {
                report.Add(
                    broker, replica.Partition.ToString(), Cell.Bytes(replica.SizeBytes), replica.OffsetLag,
                    replica.IsFuture, dir.Path);
            }
        }

        return report;
    }

    private static Command Unregister(ClusterOptions options)
    {
        Argument<int> node = new("node") { Description = "Node id" };
        Option<bool> isController = new("--controller") { Description = "Unregister a controller, not a broker" };
        Confirmation confirmation = new();
        Command unregister = new("unregister", "Unregister a permanently removed node")
        {
            node, isController, confirmation.Yes,
        };
        return unregister.Run(options, async (context, admin, cancellation) =>
        {
            int id = context.Required(node);
            if (context.Value(isController))
            {
                await admin.Cluster.UnregisterControllerAsync(id, cancellation);
            }
            else
            {
                await confirmation.ReviewAsync(
                    context, await EffectsOfRemovalAsync(context, id, cancellation), isDryRun: false, cancellation);
                await admin.Cluster.UnregisterBrokerAsync(id, cancellation);
            }

            context.Done(
                $"{(context.Value(isController) ? "controller" : "broker")} {id} was unregistered", ("node", id));
        });
    }

    private static async Task<IEnumerable<Effect>> EffectsOfRemovalAsync(
        ToolContext context, int id, CancellationToken cancellation)
    {
        await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
        try
        {
            ClusterDescription cluster = await side.Cluster.DescribeAsync(includeFenced: false, cancellation);
            IReadOnlyList<TopicView> topics = await side.Topics.ListAsync(includeInternal: true, cancellation);
            return BrokerEffects.OfRemoval(
                id, cluster.Brokers.Any(broker => broker.Id == id),
                from topic in topics
                from one in topic.Partitions
                select new ReplicaSet($"{topic.Name}-{one.Index}", one.Replicas, one.Isr));
        }
        catch (KafkaException)
        {
            return [Effect.Notice($"It is unknown whether broker {id} is running.")];
        }
    }
}
