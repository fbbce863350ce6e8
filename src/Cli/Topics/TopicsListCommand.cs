using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using Numbers = System.Collections.Generic.IReadOnlyDictionary<KRaftSharp.Client.TopicPartition, long>;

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
        Command command = new("list", "List topics with their sizes; with several filters, those that match any")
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
            TopicView[] shown = [.. topics.Where(topic => !isFiltered || Matches(topic))];
            context.Screen.Show(await ReportAsync(
                context, shown, isFiltered ? "no topic matches the filters" : "there are no topics", cancellation));

            bool Matches(TopicView topic)
            {
                int[] spare = configs is null ? [] : SpareReplicas(topic, configs[ConfigResource.Topic(topic.Name)]);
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

    private static IEnumerable<TopicPartition> PartitionsOf(TopicView topic) =>
        topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index));

    private static async Task<Report> ReportAsync(
        ToolContext context, TopicView[] topics, string empty, CancellationToken cancellation)
    {
        Task<TierCells> asked = TierCells.ReadAsync(context, topic: null, cancellation);
        (var starts, var ends, var sizes) = await MeasureAsync(context, topics, cancellation);
        TierCells tiers = await asked;

        // The size is the local one, so a tiered topic adds the other two columns.
        Range remote = tiers.IsEmpty ? ..0 : 1..;
        Report report = new(
        [
            "topic", "partitions", "replication", "id", "out of sync", "without leader", "records", "size", "internal",
            .. TierCells.Columns[remote],
        ])
        {
            Empty = empty,
            Minor = topics.Any(topic => InternalTopics.Contains(topic.Name)) ? ["id"] : ["id", "internal"],
        };
        foreach (TopicView topic in topics)
        {
            (int behind, int leaderless) = (Behind(topic), Leaderless(topic));
            report.Add(
            [
                topic.Name, topic.Partitions.Count, topic.Partitions is [var first, ..] ? first.Replicas.Count : 0,
                topic.Id, ((Cell)behind).As(behind > 0 ? Tone.Warning : Tone.Dim),
                ((Cell)leaderless).As(leaderless > 0 ? Tone.Bad : Tone.Dim),
                Cell.Known((Sum(topic, ends) - Sum(topic, starts)) ?? -1), Cell.Bytes(Sum(topic, sizes) ?? -1),
                InternalTopics.Contains(topic.Name), .. tiers.Of(topic)[remote],
            ]);
        }

        return report;

        static long? Sum(TopicView topic, Numbers numbers) =>
            PartitionsOf(topic).All(numbers.ContainsKey) ? PartitionsOf(topic).Sum(one => numbers[one]) : null;
    }

    private static async Task<(Numbers Starts, Numbers Ends, Numbers Sizes)> MeasureAsync(
        ToolContext context, TopicView[] topics, CancellationToken cancellation)
    {
        // In an outage, the metadata still names brokers that are gone.
        if (topics.Length == 0 || context.Outage.Current is not null)
        {
            Dictionary<TopicPartition, long> none = [];
            return (none, none, none);
        }

        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        StoredRecords stored = new(admin, cancellation);
        TopicPartition[] partitions = [.. topics.SelectMany(PartitionsOf)];
        Numbers[] found = await Task.WhenAll(
            stored.ListOffsetsAsync(partitions.ToDictionary(one => one, _ => OffsetSpec.Earliest)),
            stored.ListOffsetsAsync(partitions.ToDictionary(one => one, _ => OffsetSpec.Latest)),
            stored.ListSizesAsync(partitions));
        return (found[0], found[1], found[2]);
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
