using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using OfflinePartition = KRaftSharp.Protocol.Messages.OfflinePartitionsData.OfflinePartition;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions recover</c>: shows what the replicas of partitions without a leader hold, and elects the best
/// ones with <c>--execute</c>.</summary>
internal sealed class RecoverCommand(ClusterOptions options)
{
    private readonly PartitionsArgument _partitions = new(options, "all without a leader");

    private readonly Option<bool> _execute = new("--execute")
    {
        Description = "Elect the best replica that is present; acknowledged records may be lost (default: dry run)",
    };

    public static Command Create(ClusterOptions options)
    {
        RecoverCommand recover = new(options);
        Command command = new("recover", "Show why partitions have no leader, and elect their best replicas")
        {
            recover._partitions, recover._execute,
        };
        return command.Run(options, recover.RunAsync);
    }

    private static TopicPartition NameOf(OfflinePartition partition) => new(partition.Topic, partition.PartitionIndex);

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.Admin();
        List<OfflinePartition> offline = await FindAsync(context, admin, cancellation);
        Show(context.Screen, offline);
        if (offline.Count == 0)
        {
            context.Screen.PrintNote("no partition is without a leader");
            return 0;
        }

        if (!context.Value(_execute))
        {
            await new PlanChecks(admin, cancellation).RequireAlterClusterAsync();
            foreach (OfflinePartition partition in offline.Where(one => one.BestId < 0))
            {
                context.Skip(
                    $"partition '{NameOf(partition)}'",
                    new Outcome(ErrorCode.EligibleLeadersNotAvailable, "no replica is present that could be elected"));
            }

            context.Warn("nothing was changed: start the awaited nodes, or add --execute to do without them");
            return 0;
        }

        int elected = 0;
        foreach ((TopicPartition partition, Outcome result) in await admin.Partitions.ElectLeadersAsync(
            ElectionType.Unclean, offline.Select(NameOf), cancellation))
        {
            if (result.IsOk || result.Error == ErrorCode.ElectionNotNeeded)
            {
                elected++;
            }
            else
            {
                context.Skip($"partition '{partition}'", result);
            }
        }

        context.Warn($"elected a leader for {elected} of {Amounts.Of(offline.Count, "partition")}");
        return 0;
    }

    private async Task<List<OfflinePartition>> FindAsync(
        ToolContext context, KafkaAdmin admin, CancellationToken cancellation)
    {
        List<OfflinePartition> all = (await admin.Partitions.DescribeOfflineAsync(cancellation))?.Partitions
            ?? throw new ToolException(
                "the active controller is Apache Kafka, and does not know what the replicas hold",
                "'kraftsharp partitions elect --unclean' elects the first live replica", ErrorCode.UnsupportedVersion);
        HashSet<TopicPartition> wanted = [.. await _partitions.FindAsync(context, admin, cancellation)];
        return all.FindAll(partition => wanted.Count == 0 || wanted.Contains(NameOf(partition)));
    }

    private static void Show(Screen screen, List<OfflinePartition> offline)
    {
        if (screen.IsJson || screen.IsTsv)
        {
            screen.Show(offline.ConvertAll(one => PageOf(one).Fact("cause", one.Cause).Fact("risk", one.Risk)));
            return;
        }

        foreach (OfflinePartition partition in offline)
        {
            screen.Show(PageOf(partition));
            screen.PrintNote(partition.Cause);
            screen.PrintNote(partition.Risk);
            screen.PrintNote("");
        }
    }

    private static Page PageOf(OfflinePartition partition) => new Page("partition", NameOf(partition).ToString())
        .Fact("waits for", Cell.Ids(partition.AwaitedIds).As(Tone.Warning))
        .Fact("best replica", Cell.Known(partition.BestId))
        .Add("replicas", new Report("node", "log end", "holds").AddRange(partition.Replicas.Select(
            Cell[] (replica) => [replica.BrokerId, Cell.Known(replica.EndOffset), replica.Holds])));
}
