using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Mirror.Commands;

/// <summary>The effect of a command that has changed a mirror.</summary>
/// <param name="Topics">The topics that a new mirror copies, that a switch has made writable, or that a deleted mirror
/// has left behind.</param>
/// <param name="Aborted">The transactions that a failover has aborted.</param>
/// <param name="Warnings">The items of the plan that are not copied, and the mirror's errors, for people.</param>
/// <param name="Plan">Null for a deletion.</param>
internal sealed record ChangedMirror(
    string Mirror, List<string> Topics, List<AbortedPart> Aborted, List<string> Warnings, List<PlanItem>? Plan = null);

/// <summary>The part of an aborted transaction in one partition.</summary>
/// <param name="ProducerId">The id that the producer has in the source.</param>
internal sealed record AbortedPart(string Topic, int Partition, long ProducerId, long FirstOffset);
