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
        Argument<string[]> where = new("partitions")
        {
            Description = "topic (all its partitions), topic:3 or topic:0,1 (default: all that need an election)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Option<bool> unclean = new("--unclean")
        {
            Description = "Elect the best live replica if none is in sync; acknowledged records may be lost",
        };
        Command command = new("elect", "Elect in-sync preferred replicas as leaders") { where, unclean };
        where.CompleteWith(Completions.Topics(options));
        command.Run(options, async (context, cancellation) =>
        {
            await using KafkaAdmin admin = context.Admin();
            List<TopicPartition>? partitions = context.Value(where) is { Length: > 0 } named
                ? await TopicLookup.PartitionsAsync(admin, named, cancellation)
                : null;
            IReadOnlyDictionary<TopicPartition, Outcome> results = await admin.Partitions.ElectLeadersAsync(
                context.Value(unclean) ? ElectionType.Unclean : ElectionType.Preferred, partitions, cancellation);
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

            return context.Finish(changes);
        });
        return command;
    }
}
