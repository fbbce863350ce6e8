namespace KRaftSharp.Tiering.Status;

/// <summary>The counters that a node keeps for each tiered topic (KIP-963).</summary>
internal enum TierCounter
{
    CopyBytes,
    CopyRequests,
    CopyErrors,
    FetchBytes,
    FetchRequests,
    FetchErrors,
    DeleteRequests,
    DeleteErrors,

    /// <summary>The starts of a follower from the tier.</summary>
    BuildStateRequests,
    BuildStateErrors,
}
