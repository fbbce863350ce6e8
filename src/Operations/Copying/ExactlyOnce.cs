using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations.Copying;

/// <summary>The warnings of a <see cref="CopyPlan"/> for applications that rely on exactly-once processing.</summary>
/// <remarks>A copy can have all records and still break such an application. If its group's offsets are older than its
/// output, it processes some input twice. And transactional ids are not copied at all. A plain consumer is harmed by
/// neither.</remarks>
internal static class ExactlyOnce
{
    private const string Page = "\"Move your applications\" in the manual (docs/recover/migration-from-kafka.md)";

    public static PlanItem NoTransactionalIds { get; } = PlanItem.LeftOut(
        PlanKinds.Cluster, "",
        "transactional ids are not copied, so a saved state that names a transaction, such as a savepoint of Flink, "
        + "does not start in another cluster", $"Follow {Page}");

    /// <summary>True if all members have left. A group without a protocol never had any: its clients assign their
    /// partitions themselves, as Flink does, and may be running.</summary>
    public static bool IsStopped(GroupListing group) => group is { State: "Empty" or "Dead", Protocol: not "" };

    /// <summary>True if a topic that the group reads has records after the group's offsets.</summary>
    /// <param name="ends">The ends of the copy, by topic.</param>
    public static bool IsBehind(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets,
        ILookup<string, KeyValuePair<TopicPartition, long>> ends) =>
        offsets.Keys.Select(partition => partition.Topic).Distinct().SelectMany(topic => ends[topic])
            .Any(end => offsets.GetValueOrDefault(end.Key).Offset < end.Value);

    public static PlanItem Repeats(string group) => PlanItem.LeftOut(
        PlanKinds.Group, group,
        "the last commits may be missing, so records can be processed again, and exactly-once ends",
        $"Copy an application with state while it is stopped, or repair its state as in {Page}");
}
