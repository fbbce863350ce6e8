using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions elect</c>: runs a preferred or an unclean leader election.</summary>
internal static class ElectCommand
{
    public static Command Create(ClusterOptions options)
    {
        PartitionsArgument where = new(options, "all that need an election");
        Option<bool> unclean = new("--unclean")
        {
            Description = "Elect the best live replica if none is in sync; acknowledged records may be lost",
        };
        Command command = new("elect", "Elect in-sync preferred replicas as leaders") { where, unclean };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            List<TopicPartition> named = await where.FindAsync(context, admin, cancellation);
            IReadOnlyDictionary<TopicPartition, Outcome> results = await admin.Partitions.ElectLeadersAsync(
                context.Value(unclean) ? ElectionType.Unclean : ElectionType.Preferred, named is [] ? null : named,
                cancellation);
            ChangeReport changes = new();
            foreach ((TopicPartition partition, Outcome result) in results.OrderBy(
                pair => pair.Key.Topic, StringComparer.Ordinal).ThenBy(pair => pair.Key.Partition))
            {
                bool isNeedless = result.Error == ErrorCode.ElectionNotNeeded;
                changes.Add(
                    isNeedless ? Outcome.Ok : result,
                    isNeedless ? $"{partition}: no election needed" : $"{partition}: a leader was elected",
                    ("partition", partition.ToString()), ("elected", result.IsOk));
            }

            if (results.Count == 0)
            {
                context.Screen.PrintNote("no partition needs an election");
            }

            context.Finish(changes);
        });
    }
}
