using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Groups;

/// <summary>Looks up the log offsets that lags and resets need.</summary>
internal static class LogOffsets
{
    /// <summary>Leaves out the partitions without a leader.</summary>
    public static async Task<IReadOnlyDictionary<TopicPartition, Outcome<ListedOffset>>> FindAsync(
        KafkaAdmin admin, IReadOnlyCollection<TopicPartition> partitions, OffsetSpec spec,
        CancellationToken cancellation = default) => await admin.Logs.ListOffsetsAsync(
            partitions.Except(await TopicLookup.LeaderlessAsync(admin, partitions, cancellation)), spec,
            readCommitted: false, cancellation);
}
