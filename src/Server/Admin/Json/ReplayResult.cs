namespace KRaftSharp.Server.Admin.Json;

/// <summary>The result of a replay of dead letters.</summary>
/// <param name="Remaining">The number of offsets that are left for the next call.</param>
internal sealed record ReplayResult(int Replayed, int Skipped, long Remaining, IReadOnlyList<ReplayedLetter> Letters);

/// <param name="Reason">The failure that made the record a dead letter.</param>
/// <param name="To">The target topic.</param>
/// <param name="Error">The cause if the dead letter was skipped, otherwise null.</param>
/// <param name="Warning">Set if the record was written without its headers.</param>
internal sealed record ReplayedLetter(
    int Partition, long Offset, string? Reason, string? To, string? Error, string? Warning = null);
