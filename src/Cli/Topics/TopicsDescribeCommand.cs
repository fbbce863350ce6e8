using System.CommandLine;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;

namespace KRaftSharp.Cli.Topics;

internal static class TopicsDescribeCommand
{
    public static Command Create(ClusterOptions options)
    {
        Argument<string[]> names = ListArgument.Optional("topic", "Topic names (default: all topics)");
        Option<bool> all = new("--all-configs") { Description = "Include default and inherited settings" };
        Command command = new("describe", "Show topics with their partitions and configurations") { names, all };
        names.CompleteWith(Completions.Topics(options));
        return command.Run(options, async (context, admin, cancellation) =>
        {
            string[] wanted = context.Value(names) ?? [];
            IReadOnlyList<TopicView> topics = wanted.Length == 0
                ? await admin.Topics.ListAsync(includeInternal: false, cancellation)
                : await TopicLookup.FindAsync(admin, wanted, cancellation);
            Dictionary<string, IReadOnlyList<ConfigEntry>> configs = context.SkipFailed(
                "the settings of topic",
                (await admin.Configs.DescribeAsync(
                    topics.Select(topic => ConfigResource.Topic(topic.Name)), new ConfigDetail(), cancellation))
                .ToDictionary(pair => pair.Key.Name, pair => pair.Value));
            TierCells? tiers = configs.Values.Any(IsTiered)
                ? await TierCells.ReadAsync(context, topics is [var only] ? only.Name : null, cancellation)
                : null;
            await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
            TopicCopies? copies = context.Outage.Current is null
                ? await new StoredRecords(side, cancellation).FindCopiesAsync(topics.Select(topic => topic.Name))
                : null;
            TopicFigures? figures =
                context.Screen.IsForPerson ? await TopicFigures.ReadAsync(context, topics, cancellation) : null;
            context.Screen.Show([.. topics.Select(topic => Describe(
                topic, configs.GetValueOrDefault(topic.Name, []), context.Value(all), tiers, figures,
                copies?.MirrorOf(topic.Name)))]);

            // An incomplete copy looks whole to a reader.
            foreach (string name in topics.Select(topic => topic.Name))
            {
                string? retention = configs.GetValueOrDefault(name, [])
                    .FirstOrDefault(config => config.Name == RetentionPolicy.MsKey)?.Value;
                copies?.LacksOf(name, retention).ToList().ForEach(
                    lack => context.Warn($"warning: topic {name} is incomplete: {LackText.DetailOf(lack)}"));
            }
        });
    }

    private static bool IsTiered(IReadOnlyList<ConfigEntry> configs) => configs.Any(
        one => one.Name == "remote.storage.enable" && bool.TryParse(one.Value, out bool isOn) && isOn);

    private static Page Describe(
        TopicView topic, IReadOnlyList<ConfigEntry> configs, bool all, TierCells? tiers, TopicFigures? figures,
        string? mirror)
    {
        tiers = IsTiered(configs) ? tiers : null;
        string[] sizes = tiers is null ? [] : TierCells.Columns;
        string[] measured = figures is null ? [] : TopicFigures.Columns;
        Report partitions =
            new(["partition", "leader", "epoch", "replicas", "in sync", "offline", .. measured, .. sizes])
            {
                Minor = tiers is null ? [] : ["size"],
            };
        foreach (PartitionView partition in topic.Partitions)
        {
            bool isBehind = partition.Isr.Count < partition.Replicas.Count;
            partitions.Add(
            [
                partition.Index,
                partition.LeaderId < 0 ? Cell.Of("none", "none").As(Tone.Bad) : partition.LeaderId,
                partition.LeaderEpoch, Cell.Ids(partition.Replicas),
                Cell.Ids(partition.Isr).As(isBehind ? Tone.Warning : Tone.Good),
                Cell.Ids(partition.Offline).As(partition.Offline.Count > 0 ? Tone.Bad : Tone.Dim),
                .. figures?.Of(new(topic.Name, partition.Index)) ?? [], .. tiers?.Of(topic, partition) ?? [],
            ]);
        }

        Page page = new Page("topic", topic.Name)
            .Fact("id", topic.Id)
            .Fact("partitions", topic.Partitions.Count)
            .Fact("replication factor", topic.Partitions.Count > 0 ? topic.Partitions[0].Replicas.Count : 0)
            .Add("configs", configs.Where(one => all || (ConfigSource)one.Source == ConfigSource.DynamicTopic).Select(
                config => KeyValuePair.Create(config.Name, config.Value)))
            .Add("partitionStates", partitions);
        Cell[] totals = tiers?.Of(topic) ?? [];
        for (int i = 0; i < totals.Length; i++)
        {
            page.Fact(sizes[i], totals[i]);
        }

        if (tiers?.ErrorOf(topic) is { } error)
        {
            page.Fact("upload error", error);
        }

        if (mirror is not null)
        {
            page.Fact("read-only copy", true).Fact("mirror", mirror);
        }

        return InternalTopics.Contains(topic.Name) ? page.Fact("internal", true) : page;
    }
}
