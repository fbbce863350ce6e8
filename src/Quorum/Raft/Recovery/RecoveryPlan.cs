using KRaftSharp.Log;

namespace KRaftSharp.Quorum.Raft.Recovery;

/// <summary>The log from which a quorum is recovered, and the place for the old files.</summary>
/// <param name="Source">The folder of the metadata log that the quorum continues from.</param>
/// <param name="End">The end of that log. Within one history, the copy with the greater end holds more.</param>
/// <param name="LastTimestampMs">The time of its last record, or null if it consists of a snapshot.</param>
/// <param name="Voters">The voters before the recovery.</param>
/// <param name="IsDynamic">True if the voters are in the log, and false if they are in the configuration.</param>
/// <param name="Kept">The folder to which the node's present log moves.</param>
public sealed record RecoveryPlan(
    string Source, LogPoint End, long? LastTimestampMs, VoterSet Voters, bool IsDynamic, string Kept)
{
    /// <summary>Null if the log has no committed record.</summary>
    public QuorumHistory? History { get; init; }

    /// <summary>The damage because of which records after <see cref="End"/> are given up, or null.</summary>
    public string? Damage { get; init; }
}
