using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Clears the ELR when min.insync.replicas changes, because it depends on the old value (KIP-966).</summary>
/// <remarks>A ClearElrRecord also erases who was in sync, which <see cref="LogRanking"/> needs. Further records put
/// that back, so that Apache Kafka and older releases replay the log to the same state.</remarks>
internal static class ElrReset
{
    /// <summary>Returns the records that must follow those of a config change.</summary>
    public static List<VersionedRecord> After(List<VersionedRecord> records, ControllerState state)
    {
        List<ConfigRecord> changes =
        [
            .. records.Select(record => record.Record).OfType<ConfigRecord>()
                .Where(record => record.Name == ConfigControl.MinInsyncReplicas),
        ];
        if (!state.HasElr || changes.Count == 0)
        {
            return [];
        }

        List<ClearElrRecord> clears = changes.ConvertAll(change => new ClearElrRecord
        {
            TopicName = change.ResourceType == (sbyte)ConfigResourceType.Topic ? change.ResourceName : "",
        });
        MetadataDelta delta = new(state.Image);
        changes.ForEach(delta.Replay);
        clears.ForEach(delta.Replay);
        MetadataImage after = delta.Apply(state.Image.Provenance, timestampMs: 0);
        return
        [
            .. clears.Select(clear => new VersionedRecord(clear, 0)),
            .. delta.Topics.Changed.Values.SelectMany(cleared => KeepMembers(cleared, after, state)),
        ];
    }

    private static IEnumerable<VersionedRecord> KeepMembers(
        TopicDelta cleared, MetadataImage after, ControllerState state)
    {
        TopicImage topic = state.Image.Topics.ById[cleared.Id];
        int minIsr = state.MinIsrOf(topic, after);
        foreach (int index in cleared.Partitions.Keys)
        {
            // An ISR that is now large enough commits records without the others, so they are members no more.
            PartitionRegistration before = topic.Partitions[index];
            if (before.Isr.Length < minIsr && state.Reports.AreSentByAll(before.Replicas))
            {
                PartitionChangeRecord record = new()
                {
                    TopicId = topic.Id,
                    PartitionId = index,
                    LastKnownElr = [.. before.LastKnownElr.Union(before.Elr)],
                };
                yield return new VersionedRecord(record, state.MetadataVersion.PartitionChangeRecordVersion);
            }
        }
    }
}
