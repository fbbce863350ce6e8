using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Creating;

/// <summary>Offsets that the cluster has deleted before a point could save them.</summary>
/// <param name="End">The new log start.</param>
internal sealed record MissedRange(TopicPartition Partition, long End, long Count)
{
    public IEnumerable<string> Owners => StreamsTopics.OwnersOf(Partition.Topic);

    /// <summary>True if the topic belongs to an application that has processed these offsets.</summary>
    public bool IsPurged(SavedGroup[] groups) => groups.IntersectBy(Owners, group => group.Id)
        .SelectMany(group => group.Offsets)
        .Any(one => new TopicPartition(one.Topic, one.Partition) == Partition && one.Offset >= End);
}
