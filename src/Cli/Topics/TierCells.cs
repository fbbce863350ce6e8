using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Topics;

/// <summary>The sizes of tiered topics as cells. A sum is unknown unless every leader has reported its part.</summary>
internal sealed class TierCells(IReadOnlyDictionary<TopicPartition, TierSizes> tiers)
{
    public static readonly string[] Columns = ["local size", "remote size", "upload lag"];

    public bool IsEmpty => tiers.Count == 0;

    /// <summary>Asks the leaders for a topic, or for all topics for null.</summary>
    public static async Task<TierCells> ReadAsync(ToolContext context, string? topic, CancellationToken cancellation)
    {
        // Ask nothing during a controller outage, because the metadata then still names brokers that are gone.
        if (context.Outage.Current is not null)
        {
            return new TierCells(new Dictionary<TopicPartition, TierSizes>());
        }

        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        return new TierCells(await new StoredRecords(admin, cancellation).ListTiersAsync(topic));
    }

    /// <summary>Returns the <see cref="Columns"/> of a topic.</summary>
    public Cell[] Of(TopicView topic) => Sum([.. topic.Partitions.Select(one => Find(topic, one))]);

    /// <summary>Returns the <see cref="Columns"/> of a partition.</summary>
    public Cell[] Of(TopicView topic, PartitionView partition) => Sum([Find(topic, partition)]);

    /// <summary>Returns the first cause for which a partition is not copied, or null.</summary>
    public string? ErrorOf(TopicView topic) =>
        topic.Partitions.Select(one => Find(topic, one)?.Error).OfType<string>().FirstOrDefault();

    private static Cell[] Sum(TierSizes?[] parts)
    {
        Tone lag = parts.Any(one => one?.Error is not null) ? Tone.Warning : default;
        return [Bytes(one => one.LocalBytes), Bytes(one => one.RemoteBytes), Bytes(one => one.UploadLagBytes).As(lag)];

        Cell Bytes(Func<TierSizes, long> value) =>
            Cell.Bytes(parts.Contains(null) ? -1 : parts.Sum(one => value(one!)));
    }

    private TierSizes? Find(TopicView topic, PartitionView partition) =>
        tiers.GetValueOrDefault(new TopicPartition(topic.Name, partition.Index));
}
