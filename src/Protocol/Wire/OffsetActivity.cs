namespace KRaftSharp.Protocol;

/// <summary>The commits of a group in one partition, as its coordinator has seen them.</summary>
/// <param name="CommitMs">The time of the last commit.</param>
/// <param name="MovedMs">The time of the last commit that changed the offset.</param>
/// <param name="Consumed">A counter of the offsets that consumers have passed. A reset does not raise it.</param>
public readonly record struct OffsetActivity(long CommitMs, long MovedMs, long Consumed);
