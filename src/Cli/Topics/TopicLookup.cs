using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

/// <summary>Resolves topic and partition arguments, and suggests similar names for an unknown topic.</summary>
internal static class TopicLookup
{
    /// <exception cref="ToolException">A topic does not exist.</exception>
    public static async Task<IReadOnlyList<TopicView>> FindAsync(
        KafkaAdmin admin, IReadOnlyCollection<string> names, CancellationToken cancellation)
    {
        IReadOnlyDictionary<string, Outcome<TopicView>> found = await admin.Topics.DescribeAsync(names, cancellation);
        foreach ((string name, Outcome<TopicView> result) in found)
        {
            if (result.Error == ErrorCode.UnknownTopicOrPartition)
            {
                throw await UnknownAsync(admin, name, cancellation);
            }

            if (!result.IsOk)
            {
                throw new KafkaException(result.Error, $"topic '{name}': {result.Text}");
            }
        }

        return [.. names.Distinct().Select(name => found[name].Value)];
    }

    /// <summary>Resolves <c>topic</c> (all partitions), <c>topic:3</c> and <c>topic:0,1</c>.</summary>
    /// <exception cref="ToolException">A topic or partition does not exist.</exception>
    public static async Task<List<TopicPartition>> PartitionsAsync(
        KafkaAdmin admin, IEnumerable<string> texts, CancellationToken cancellation)
    {
        List<(string Topic, int[]? Partitions)> wanted = [.. texts.Select(Parse)];
        Dictionary<string, TopicView> topics = (await FindAsync(
            admin, [.. wanted.Select(one => one.Topic).Distinct()], cancellation)).ToDictionary(topic => topic.Name);
        List<TopicPartition> partitions = [];
        foreach ((string name, int[]? indexes) in wanted)
        {
            int count = topics[name].Partitions.Count;
            foreach (int index in indexes ?? [.. Enumerable.Range(0, count)])
            {
                partitions.Add((uint)index < (uint)count
                    ? new TopicPartition(name, index)
                    : throw new ToolException(
                        $"topic '{name}' has partitions 0 to {count - 1}, not {index}",
                        $"'kraftsharp topics describe {name}' shows them", ErrorCode.UnknownTopicOrPartition));
            }
        }

        return [.. partitions.Distinct()];
    }

    /// <summary>Looks up offsets. Partitions that fail are reported and left out.</summary>
    public static async Task<Dictionary<TopicPartition, long>> OffsetsAsync(
        ToolContext context, KafkaAdmin admin, IEnumerable<TopicPartition> partitions, OffsetSpec spec,
        CancellationToken cancellation) => context.SkipFailed(
            "partition", await admin.Logs.ListOffsetsAsync(partitions, spec, readCommitted: false, cancellation))
            .ToDictionary(pair => pair.Key, pair => pair.Value.Offset);

    /// <summary>Returns the partitions without a leader. A lookup of them would last until the timeout.</summary>
    public static async Task<IEnumerable<TopicPartition>> LeaderlessAsync(
        KafkaAdmin admin, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        var topics = await admin.Topics.DescribeAsync(partitions.Select(one => one.Topic), cancellation);
        return partitions.Where(
            one => topics[one.Topic].IsOk && topics[one.Topic].Value.Find(one.Partition)?.LeaderId < 0);
    }

    public static async Task<ToolException> UnknownAsync(
        KafkaAdmin admin, string name, CancellationToken cancellation)
    {
        IReadOnlyList<TopicView> all = await admin.Topics.ListAsync(includeInternal: true, cancellation);
        return new ToolException(
            $"topic '{name}' does not exist",
            Hints.Suggest(name, all.Select(topic => topic.Name))
            ?? "'kraftsharp topics list' shows the existing topics",
            ErrorCode.UnknownTopicOrPartition);
    }

    private static (string Topic, int[]? Partitions) Parse(string text)
    {
        int colon = text.LastIndexOf(':');
        return colon < 0
            ? (text, null)
            : (text[..colon], [.. text[(colon + 1)..].Split(',').Select(part => int.TryParse(
                part, NumberStyles.None, CultureInfo.InvariantCulture, out int index)
                ? index
                : throw new ArgumentException(
                    $"invalid partition list '{text}': use topic, topic:3 or topic:0,1"))]);
    }
}
