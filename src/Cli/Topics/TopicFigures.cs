using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using Numbers = System.Collections.Generic.IReadOnlyDictionary<KRaftSharp.Client.TopicPartition, long>;

namespace KRaftSharp.Cli.Topics;

/// <summary>The offsets and sizes of topics as cells. A sum is unknown unless all its parts are known.</summary>
internal sealed class TopicFigures(Numbers starts, Numbers ends, Numbers sizes)
{
    public static readonly string[] Columns = ["start offset", "end offset", "size"];

    public static async Task<TopicFigures> ReadAsync(
        ToolContext context, IReadOnlyList<TopicView> topics, CancellationToken cancellation)
    {
        // Ask nothing during a controller outage, because the metadata then still names brokers that are gone.
        if (topics.Count == 0 || context.Outage.Current is not null)
        {
            Dictionary<TopicPartition, long> none = [];
            return new(none, none, none);
        }

        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        StoredRecords stored = new(admin, cancellation);
        TopicPartition[] partitions = [.. topics.SelectMany(PartitionsOf)];
        Numbers[] found = await Task.WhenAll(
            stored.ListOffsetsAsync(partitions.ToDictionary(one => one, _ => OffsetSpec.Earliest)),
            stored.ListOffsetsAsync(partitions.ToDictionary(one => one, _ => OffsetSpec.Latest)),
            stored.ListSizesAsync(partitions));
        return new(found[0], found[1], found[2]);
    }

    public Cell RecordsOf(TopicView topic) => Cell.Known((Sum(topic, ends) - Sum(topic, starts)) ?? -1);

    public Cell SizeOf(TopicView topic) => Cell.Bytes(Sum(topic, sizes) ?? -1);

    /// <summary>Puts the largest topics first, and those of unknown size last.</summary>
    public IEnumerable<TopicView> BySize(IEnumerable<TopicView> topics) =>
        topics.OrderByDescending(topic => Sum(topic, sizes));

    /// <summary>Returns the <see cref="Columns"/> of a partition.</summary>
    public Cell[] Of(TopicPartition partition) =>
    [
        Cell.Known(starts.GetValueOrDefault(partition, -1)), Cell.Known(ends.GetValueOrDefault(partition, -1)),
        Cell.Bytes(sizes.GetValueOrDefault(partition, -1)),
    ];

    private static IEnumerable<TopicPartition> PartitionsOf(TopicView topic) =>
        topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index));

    private static long? Sum(TopicView topic, Numbers numbers) =>
        PartitionsOf(topic).All(numbers.ContainsKey) ? PartitionsOf(topic).Sum(one => numbers[one]) : null;
}
