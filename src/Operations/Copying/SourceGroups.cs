using KRaftSharp.Client.Admin;
using GroupOffsets = System.Collections.Generic.Dictionary<
    KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>;

namespace KRaftSharp.Operations.Copying;

/// <summary>The groups of the cluster that a mirror or a backup reads, as <see cref="GroupReads"/> has found them.
/// </summary>
/// <param name="Offsets">The offsets in the chosen topics, or the error, for each group.</param>
/// <param name="ListError">The cause if the source refuses to list its groups.</param>
internal sealed record SourceGroups(Dictionary<GroupListing, Outcome<GroupOffsets>> Offsets, string? ListError)
{
    /// <summary>True unless the group was found only by its name.</summary>
    public static bool IsListed(GroupListing group) => group.CoordinatorId >= 0;

    /// <summary>Returns the reason to think that the source has further groups, if there is one.</summary>
    public IEnumerable<PlanItem> Gaps() => ListError is not null
        ? [PlanItem.Lost(
            PlanKinds.Cluster, "", $"group offsets are not copied, because {ListError}",
            "Set them with 'kraftsharp groups reset-offsets' before the consumers start")]
        : Offsets.Where(one => one.Value.IsOk && !IsListed(one.Key)).Take(1).Select(one => PlanItem.LeftOut(
            PlanKinds.Cluster, "",
            $"the source does not list all groups. Those that it has listed before, such as {one.Key.Id}, are copied",
            "Check that each group is in the plan. Let a missing one run in the source while it is copied"));
}
