namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>The ground on which a leader was chosen.</summary>
internal enum LeaderChoice
{
    /// <summary>It is in the ISR or the ELR, or there is no leader.</summary>
    Clean,

    /// <summary>Its log holds each acknowledged record that any replica holds.</summary>
    Recovered,

    /// <summary>It may lack acknowledged records that another replica holds.</summary>
    Lossy,
}
