using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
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
        Option<bool> bySize = new("--largest-first") { Description = "Sort by size instead of by name" };
        NameArgument name = new("topics");
        Command command = new(
            "list", "List topics with their sizes and up to how many records they have; with several filters, those "
            + "that match any")
        {
            name, isInternal, underReplicated, underMinIsr, atMinIsr, unavailable, offline, bySize,
        };
        return command.Run(options, async (context, admin, cancellation) =>
        {
            Option<bool>[] filters = [underReplicated, underMinIsr, atMinIsr, unavailable, offline];
            bool isFiltered = filters.Any(filter => context.Value(filter));
            NameFilter words = name.Read(context);

            // The brokers do not mark the schema registry's topic as internal.
            TopicView[] all = [.. (await admin.Topics.ListAsync(context.Value(isInternal), cancellation))
                .Where(topic => context.Value(isInternal) || !InternalTopics.Contains(topic.Name))];
            TopicView[] topics = Array.FindAll(all, topic => words.Matches(topic.Name));
            var configs = topics.Length > 0 && (context.Value(underMinIsr) || context.Value(atMinIsr))
                ? await admin.Configs.DescribeAsync(
                    topics.Select(topic => ConfigResource.Topic(topic.Name)), new ConfigDetail(), cancellation)
                : null;
            var adding = configs is not null && topics.Any(topic => Behind(topic) > 0)
                ? await AddingAsync(admin, topics, cancellation)
                : [];
            TopicView[] shown = [.. topics.Where(topic => !isFiltered || Matches(topic))];
            context.Screen.Show(await ReportAsync(
                context, shown, all is [] ? "there are no topics" : "no topic matches the filters",
                context.Value(bySize), cancellation));

            bool Matches(TopicView topic)
            {
                int[] spare =
                    configs is null ? [] : SpareReplicas(topic, configs[ConfigResource.Topic(topic.Name)], adding);
                return (context.Value(underReplicated) && Behind(topic) + Leaderless(topic) > 0)
                    || (context.Value(underMinIsr) && spare.Any(count => count < 0))
                    || (context.Value(atMinIsr) && spare.Contains(0))
                    || (context.Value(unavailable) && Leaderless(topic) > 0)
                    || (context.Value(offline) && topic.Partitions.Any(partition => partition.Offline.Count > 0));
            }
        });
    }

    private static int Behind(TopicView topic) => topic.Partitions.Count(one => one.Isr.Count < one.Replicas.Count);

    private static int Leaderless(TopicView topic) => topic.Partitions.Count(one => one.LeaderId < 0);

    private static async Task<Report> ReportAsync(
        ToolContext context, TopicView[] topics, string empty, bool bySize, CancellationToken cancellation)
    {
        Task<TierCells> asked = TierCells.ReadAsync(context, topic: null, cancellation);
        TopicFigures figures = await TopicFigures.ReadAsync(context, topics, cancellation);
        TierCells tiers = await asked;

        // The column "size" already shows the local size. If any topic is tiered, add only the remote size and the
        // upload lag.
        Range remote = tiers.IsEmpty ? ..0 : 1..;
        Report report = new(
        [
            "topic", "partitions", "replication", "id", "out of sync", "without leader", "records", "size", "internal",
            .. TierCells.Columns[remote],
        ])
        {
            Empty = empty,
            Minor = topics.Any(topic => InternalTopics.Contains(topic.Name)) ? ["id"] : ["id", "internal"],
            Expendable =
            [
                .. topics.Sum(Leaderless) == 0 ? (string[])["without leader"] : [],
                .. topics.Sum(Behind) == 0 ? (string[])["out of sync"] : [],
                "internal", "replication", "upload lag", "records", "partitions", "remote size",
                .. topics.Sum(topic => Behind(topic) + Leaderless(topic)) > 0 ? (string[])["size"] : [],
                .. topics.Sum(Leaderless) > 0 && topics.Sum(Behind) > 0 ? (string[])["out of sync"] : [],
            ],
        };
        foreach (TopicView topic in bySize ? figures.BySize(topics) : topics)
        {
            (int behind, int leaderless) = (Behind(topic), Leaderless(topic));
            report.Add(
            [
                topic.Name, topic.Partitions.Count, topic.Partitions is [var first, ..] ? first.Replicas.Count : 0,
                topic.Id, ((Cell)behind).As(behind > 0 ? Tone.Warning : Tone.Dim),
                ((Cell)leaderless).As(leaderless > 0 ? Tone.Bad : Tone.Dim),
                figures.RecordsOf(topic), figures.SizeOf(topic),
                InternalTopics.Contains(topic.Name), .. tiers.Of(topic)[remote],
            ]);
        }

        return report;
    }

    /// <summary>Returns for each moving partition how many new replicas its leader leaves out of the minimum. The
    /// result is empty if the caller lacks the permission to list moves, or no controller is active.</summary>
    private static async Task<Dictionary<TopicPartition, int>> AddingAsync(
        KafkaAdmin admin, TopicView[] topics, CancellationToken cancellation)
    {
        Dictionary<TopicPartition, int> adding = [];
        try
        {
            var moves = await admin.Partitions.ListReassignmentsAsync(partitions: null, cancellation);
            foreach (var led in
                from topic in topics
                from partition in topic.Partitions
                let name = new TopicPartition(topic.Name, partition.Index)
                where partition.LeaderId >= 0 && moves.ContainsKey(name)
                group name by partition.LeaderId)
            {
                bool isOlder = await OlderLeader.CountsNewReplicasAsync(admin, led.Key, cancellation);
                foreach (TopicPartition name in led)
                {
                    adding[name] = isOlder ? 0 : moves[name].Adding.Count;
                }
            }

            return adding;
        }
        catch (KafkaException)
        {
            return [];
        }
    }

    /// <summary>Returns for each partition how many in-sync replicas it has above its minimum.</summary>
    private static int[] SpareReplicas(
        TopicView topic, Outcome<IReadOnlyList<ConfigEntry>> configs, Dictionary<TopicPartition, int> adding)
    {
        if (configs.Error == ErrorCode.UnknownTopicOrPartition)
        {
            return []; // Deleted since it was listed.
        }

        string? text = configs.Value.FirstOrDefault(config => config.Name == "min.insync.replicas")?.Value;
        int minIsr = int.Parse(text ?? "1", CultureInfo.InvariantCulture);
        return
        [
            .. topic.Partitions.Select(partition => (partition.LeaderId < 0 ? 0 : partition.Isr.Count)
                - Quorum.Metadata.IsrRules.MinIsr(
                    minIsr, partition.Replicas.Count, adding.GetValueOrDefault(new(topic.Name, partition.Index)))),
        ];
    }
}
