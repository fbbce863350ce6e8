namespace KRaftSharp.Backup.Format;

/// <summary>A way in which a saved topic can differ from its original, in words for users.</summary>
/// <param name="IsLoss">True if records can be missing that the original had at the time.</param>
internal sealed record PointLack(string Topic, string Detail, string Remedy, bool IsLoss)
{
    /// <param name="next">The later point, if the records up to the time continue in it.</param>
    public static IEnumerable<PointLack> Of(BackupPoint point, BackupPoint? next, long until)
    {
        Dictionary<string, SavedTopic> later = (next?.Topics ?? []).ToDictionary(topic => topic.Name);
        return point.Topics.SelectMany(topic => Of(topic, later.GetValueOrDefault(topic.Name, topic).Origin, until));
    }

    private static IEnumerable<PointLack> Of(SavedTopic topic, SavedOrigin? origin, long until)
    {
        if (origin is { IsBehind: true } && origin.CompleteUntil <= until)
        {
            // A mirror that knows no time gives the Unix epoch, by its own clock.
            DateTimeOffset time = DateTimeOffset.FromUnixTimeMilliseconds(origin.CompleteUntil);
            string since = time.Year > DateTimeOffset.UnixEpoch.Year ? $" from after {time:u}" : "";
            yield return new(
                topic.Name,
                $"its mirror '{origin.Mirror}' was behind, so it can lack records{since}, and parts of transactions",
                "Choose a restore point at which the mirror was current", IsLoss: true);
        }

        if (origin is { Lost: > 0 })
        {
            yield return new(
                topic.Name, $"its mirror '{origin.Mirror}' has lost {origin.Lost} offset(s) before the log start",
                "Raise the retention of the mirror's source", IsLoss: false);
        }

        if (origin is { MayLackTombstones: true })
        {
            yield return new(
                topic.Name, $"its mirror '{origin.Mirror}' may have missed tombstones, so it can have deleted keys",
                origin.IsAccepted
                    ? "Delete such keys again"
                    : "Delete the mirror's topic, so that it is copied again, and add a restore point",
                IsLoss: !origin.IsAccepted);
        }

        if (Array.Exists(topic.Partitions, partition => partition.MayLackTombstones))
        {
            yield return new(
                topic.Name, "a copy of it took longer than its delete.retention.ms, so it can have deleted keys",
                "Raise that config, and begin a new backup", IsLoss: false);
        }

        if (topic.LacksConfigs)
        {
            yield return new(
                topic.Name, "its configs are not saved, so it is restored without retention and compaction",
                "Set its configs after the restore", IsLoss: false);
        }

        if (topic.MayLackKeys)
        {
            yield return new(
                topic.Name, "it was compacted faster than it could be read, so keys can be missing",
                "Choose another restore point, and give the topic a min.compaction.lag.ms", IsLoss: true);
        }
    }
}
