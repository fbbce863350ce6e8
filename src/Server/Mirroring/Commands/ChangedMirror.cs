namespace KRaftSharp.Server.Mirroring.Commands;

/// <summary>The effect of a command that has changed a mirror.</summary>
/// <param name="Topics">The topics that a new mirror copies, that became writable, or that a deleted one left.</param>
/// <param name="Aborted">The transactions that a failover has aborted.</param>
internal sealed record ChangedMirror(
    string Mirror, List<string> Topics, List<AbortedPart> Aborted, List<string> Warnings);

/// <summary>The part of an aborted transaction in one partition.</summary>
/// <param name="ProducerId">The id that the producer has in the source.</param>
internal sealed record AbortedPart(string Topic, int Partition, long ProducerId, long FirstOffset);
