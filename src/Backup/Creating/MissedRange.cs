using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Creating;

/// <summary>Offsets that the cluster has deleted before a restore point could save them. If the previous point ends at
/// 500 and the log now starts at 800, 300 offsets were missed.</summary>
/// <param name="End">The new log start.</param>
internal sealed record MissedRange(TopicPartition Partition, long End, long Count)
{
    /// <summary>The Kafka Streams applications to which the topic can belong, judging by its name.</summary>
    public IEnumerable<string> Owners => StreamsTopics.OwnersOf(Partition.Topic);

    /// <summary>True if the topic belongs to a Kafka Streams application that has processed these offsets. Such an
    /// application deletes the records itself, so they are no loss.</summary>
    public bool IsPurged(SavedGroup[] groups) => groups.IntersectBy(Owners, group => group.Id)
        .SelectMany(group => group.Offsets)
        .Any(one => new TopicPartition(one.Topic, one.Partition) == Partition && one.Offset >= End);
}
