using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Clears the eligible leader replicas (ELR) when min.insync.replicas changes (KIP-966).</summary>
/// <remarks>
/// <para>Say the minimum is 2, the ISR has only broker 1, and broker 2 is in the ELR. Broker 2 is eligible because
/// nothing can be committed without a second replica. If the minimum becomes 1, broker 1 commits alone, and an election
/// of broker 2 would lose those records.</para>
/// <para>Kafka's ClearElrRecord also erases which replicas were last in sync, and <see cref="LogRanking"/> needs that.
/// Its meaning cannot change, because Apache Kafka and older releases must replay the log to the same state. So further
/// records put that list back. See docs/internals/recovery.md.</para>
/// </remarks>
internal static class ElrReset
{
    /// <summary>Returns a decision with the records of a config change, and with those that must follow them.</summary>
    public static ControllerDecision Following(
        List<VersionedRecord> records, IApiMessage? response, ControllerState state)
    {
        List<VersionedRecord> resets = After(records, state);
        return new ControllerDecision(
            [.. records, .. resets], response, IsAtomic: resets.Count <= ControllerOptions.MaxRecordsPerDecision);
    }

    private static List<VersionedRecord> After(List<VersionedRecord> records, ControllerState state)
    {
        List<ConfigRecord> changes =
        [
            .. records.Select(record => record.Record).OfType<ConfigRecord>()
                .Where(record => record.Name == FileSettings.MinInSync),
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
        int configured = state.Configs.MinInsyncReplicas(after.Configs, topic.Name);
        foreach (int index in cleared.Partitions.Keys)
        {
            // An ISR that now reaches the minimum commits records without the other replicas. That these were once in
            // sync then says nothing about their logs, so the list stays empty.
            PartitionRegistration before = topic.Partitions[index];
            int minIsr = IsrRules.MinIsr(configured, before.Replicas.Length, before.AddingReplicas.Length);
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
