using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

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

    public static async Task<ResetPlan<TopicPartition>> PlanResetAsync(
        KafkaAdmin admin, Dictionary<TopicPartition, ResetTarget> targets,
        IReadOnlyDictionary<TopicPartition, long> committed, CancellationToken cancellation = default)
    {
        long? time = targets.Values.FirstOrDefault().Timestamp;
        var atTime = time is null ? null : await ListAsync(OffsetSpec.Raw(time.Value));
        return OffsetReset.Plan(
            targets, committed, await ListAsync(OffsetSpec.Earliest), await ListAsync(OffsetSpec.Latest), atTime);

        async Task<Dictionary<TopicPartition, long>> ListAsync(OffsetSpec spec) =>
            (await FindAsync(admin, targets.Keys, spec, cancellation)).ToDictionary(
                pair => pair.Key, pair => pair.Value.IsOk
                    ? pair.Value.Value.Offset
                    : throw new KafkaException(pair.Value.Error, $"partition '{pair.Key}': {pair.Value.Text}"));
    }
}
