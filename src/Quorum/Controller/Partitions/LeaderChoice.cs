namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Says how safe the choice of a partition's new leader is.</summary>
internal enum LeaderChoice
{
    /// <summary>The leader is in the ISR or the ELR, and so has all committed records. Also used if no leader is found.
    /// </summary>
    Clean,

    /// <summary>The leader is in neither set, but its log holds each acknowledged record that any replica still holds.
    /// </summary>
    Recovered,

    /// <summary>The leader may lack acknowledged records that another replica holds.</summary>
    Lossy,
}
