using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

internal static class TopicsListCommand
{
    public static Command Create(ClusterOptions options)
    {
        Option<bool> isInternal = new("--internal") { Description = "Include internal topics" };
        Option<bool> underReplicated = new("--under-replicated")
        {
            Description = "Only topics with an out-of-sync replica or a leaderless partition",
        };
        Option<bool> underMinIsr = new("--under-min-isr")
        {
            Description = "Only topics with a partition that has too few in-sync replicas for acks=all",
        };
        Option<bool> atMinIsr = new("--at-min-isr")
        {
            Description = "Only topics with a partition that has just enough in-sync replicas for acks=all",
        };
        Option<bool> unavailable = new("--unavailable") { Description = "Only topics with a leaderless partition" };
        Option<bool> offline = new("--offline-replicas")
        {
            Description = "Only topics with a replica on a stopped broker or a failed disk",
        };
        Command command = new("list", "List topics; with several filters, those that match any")
        {
            isInternal, underReplicated, underMinIsr, atMinIsr, unavailable, offline,
        };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            Option<bool>[] filters = [underReplicated, underMinIsr, atMinIsr, unavailable, offline];
            bool isFiltered = filters.Any(filter => context.Value(filter));
            IReadOnlyList<TopicView> topics = await admin.Topics.ListAsync(context.Value(isInternal), cancellation);
            var configs = topics.Count > 0 && (context.Value(underMinIsr) || context.Value(atMinIsr))
                ? await admin.Configs.DescribeAsync(
                    topics.Select(topic => ConfigResource.Topic(topic.Name)), new ConfigDetail(), cancellation)
                : null;
            Report report = new("topic", "partitions", "replication", "id", "out of sync", "without leader")
            {
                Empty = isFiltered ? "no topic matches the filters" : "there are no topics",
            };
            foreach (TopicView topic in topics)
            {
                int replication = topic.Partitions.Count > 0 ? topic.Partitions[0].Replicas.Count : 0;
                int behind = topic.Partitions.Count(partition => partition.Isr.Count < partition.Replicas.Count);
                int leaderless = topic.Partitions.Count(partition => partition.LeaderId < 0);
                int[] spare = configs is null ? [] : SpareReplicas(topic, configs[ConfigResource.Topic(topic.Name)]);
                if (!isFiltered || (context.Value(underReplicated) && behind + leaderless > 0)
                    || (context.Value(underMinIsr) && spare.Any(count => count < 0))
                    || (context.Value(atMinIsr) && spare.Contains(0))
                    || (context.Value(unavailable) && leaderless > 0)
                    || (context.Value(offline) && topic.Partitions.Any(partition => partition.Offline.Count > 0)))
                {
                    report.Add(
                        topic.Name, topic.Partitions.Count, replication, topic.Id,
                        ((Cell)behind).As(behind > 0 ? Tone.Warning : Tone.Dim),
                        ((Cell)leaderless).As(leaderless > 0 ? Tone.Bad : Tone.Dim));
                }
            }

            context.Screen.Show(report);
        });
    }

    /// <summary>Returns each partition's in-sync replicas above the minimum, which is capped at its replicas.</summary>
    private static int[] SpareReplicas(TopicView topic, Outcome<IReadOnlyList<ConfigEntry>> configs)
    {
        if (configs.Error == ErrorCode.UnknownTopicOrPartition)
        {
            return []; // Deleted since it was listed.
        }

        string? text = configs.Value.FirstOrDefault(config => config.Name == "min.insync.replicas")?.Value;
        int minIsr = int.Parse(text ?? "1", CultureInfo.InvariantCulture);
        return
        [
            .. topic.Partitions.Select(partition =>
                (partition.LeaderId < 0 ? 0 : partition.Isr.Count) - Math.Min(minIsr, partition.Replicas.Count)),
        ];
    }
}
