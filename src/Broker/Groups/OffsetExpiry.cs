using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Groups.Offsets;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Groups;

/// <summary>Finds expired offsets and the groups that expire with them (KIP-211).</summary>
/// <remarks>An offset expires offsets.retention.minutes after its group became empty. Unless that is set, it stays for
/// seven days, or for as long as its topic can keep a record. Otherwise a group that returns after eight days to a
/// topic that keeps 30 would skip its unread records.
/// In a group with members, only the offsets of topics that nobody subscribes to expire, counted from their commit. An
/// empty group is deleted with its last offset. See "Offsets" in docs/internals/groups.md.</remarks>
internal static class OffsetExpiry
{
    /// <summary>The record limit of one round. The next round handles the rest.</summary>
    public const int MaxRecords = 5_000;

    public static IReadOnlyList<CoordinatorRecord> Tombstones(GroupShard shard, GroupServices services)
    {
        long now = services.Time.ExpiryClockMs();
        List<CoordinatorRecord> records = [];
        Dictionary<string, long> retentions = [];
        foreach (string id in shard.Expiry.Due(now).TakeWhile(_ => records.Count < MaxRecords))
        {
            if (shard.Find(id) is not { MayExpire: true } group)
            {
                shard.Expiry.Remove(id);
                continue;
            }

            if (group.IsEmpty && !shard.Offsets.HasPending(id) && shard.Offsets.Of(id) is { Count: > 0 } offsets)
            {
                shard.Expiry.Set(id, offsets.Min(
                    one => EarliestExpiry(group, one.Key, one.Value, services.Options.OffsetsRetentionMs)));
            }

            bool isAllGone = true;
            int before = records.Count;
            foreach ((TopicPartition partition, CommittedOffset offset) in shard.Offsets.Of(group.Id))
            {
                if (records.Count < MaxRecords && !shard.Offsets.IsPending(group.Id, partition)
                    && IsExpired(group, partition, offset, RetentionOf(partition.Topic), now))
                {
                    records.Add(OffsetStore.Tombstone(group.Id, partition));
                }
                else
                {
                    isAllGone = false;
                }
            }

            if (records.Count - before is > 0 and int expired)
            {
                string what = $"deleting {expired} committed offsets because of offsets.retention.minutes";
                services.Events.Add(NodeEvent.OfGroup(EventKinds.Group, group.Id, what));
            }

            if (isAllGone && group.IsEmpty && !shard.Offsets.HasPending(group.Id) && records.Count < MaxRecords)
            {
                records.AddRange(group.Tombstones());
            }
        }

        return records;

        long RetentionOf(string topic) =>
            retentions.TryGetValue(topic, out long known) ? known : retentions[topic] = RetentionMs(topic, services);
    }

    private static long RetentionMs(string topic, GroupServices services) => services.Options.OffsetsOutliveRecords
        ? Math.Max(services.Options.OffsetsRetentionMs, services.Configs.OfTopic(topic).MaxRecordAgeMs)
        : services.Options.OffsetsRetentionMs;

    /// <summary>Returns a time before which the offset of an empty group cannot expire. The time is counted from the
    /// commit at the latest. So it stays valid if members join later who do not subscribe to the topic, in which case
    /// the retention counts from the commit. It leaves out the retention of the topic, which can change.</summary>
    private static long EarliestExpiry(Group group, TopicPartition partition, CommittedOffset offset, long retentionMs)
    {
        long from = group.RetentionBase(partition.Topic, offset.TimestampMs) ?? offset.TimestampMs;
        return offset.ExpireTimestampMs >= 0
            ? offset.ExpireTimestampMs
            : Math.Min(from, offset.TimestampMs) + retentionMs;
    }

    private static bool IsExpired(
        Group group, TopicPartition partition, CommittedOffset offset, long retentionMs, long now)
    {
        if (group.RetentionBase(partition.Topic, offset.TimestampMs) is not { } from)
        {
            return false;
        }

        return offset.ExpireTimestampMs >= 0 ? now >= offset.ExpireTimestampMs : now - from >= retentionMs;
    }
}
