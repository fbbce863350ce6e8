using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Finds the consumer groups that can process records twice after a restore, even if they use exactly-once.
/// </summary>
/// <remarks>A backup reads the group offsets first, and the records later. Say it saves an application's offset 100,
/// and the application then processes the input up to 110 before the backup reads the ends. The backup has the output
/// of these ten records, but the restored group starts at 100 and writes it again. So the plan names each group that
/// was running and is behind the restored ends.</remarks>
internal static class RestoredApplications
{
    /// <param name="groups">The groups of the point.</param>
    /// <param name="later">Those of the next point for a time between the two; otherwise null.</param>
    public static IEnumerable<PlanItem> GapsOf(RestoredPartition[] partitions, SavedGroup[] groups, SavedGroup[]? later)
    {
        var ends = partitions.ToLookup(one => one.Source.Topic, one => KeyValuePair.Create(one.Source, one.End));
        Dictionary<string, SavedGroup> before = groups.ToDictionary(group => group.Id);
        Dictionary<string, SavedGroup> after = (later ?? []).ToDictionary(group => group.Id);
        IEnumerable<PlanItem> repeating = before.Keys.Union(after.Keys).Where(CanRepeat).Select(ExactlyOnce.Repeats);
        return partitions.Any(one => one.HasTransactions)
            ? repeating.Append(ExactlyOnce.NoTransactionalIds)
            : repeating;

        bool CanRepeat(string id)
        {
            SavedOffset[] restored = before.GetValueOrDefault(id)?.Offsets ?? [];
            SavedOffset[]? next = after.GetValueOrDefault(id)?.Offsets;
            HashSet<string> moving = (next, later) switch
            {
                (not null, _) => [.. next.Except(restored).Select(offset => offset.Topic)],
                (_, null) when before[id].IsStopped => [],
                _ => [.. restored.Select(offset => offset.Topic)],
            };

            // If the group began to read a topic only after the point, it has no saved offset there. Such a topic
            // counts as read from offset 0.
            Dictionary<TopicPartition, OffsetAndMetadata> offsets =
                moving.ToDictionary(topic => new TopicPartition(topic, 0), _ => new OffsetAndMetadata(0));
            foreach (SavedOffset offset in restored.Where(offset => moving.Contains(offset.Topic)))
            {
                offsets[new(offset.Topic, offset.Partition)] = new(offset.Offset);
            }

            return ExactlyOnce.IsBehind(offsets, ends);
        }
    }
}
