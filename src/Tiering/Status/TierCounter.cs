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

    /// <summary>The attempts of followers to continue their logs after a remote segment
    /// (<c>FollowerStart</c>).</summary>
    BuildStateRequests,
    BuildStateErrors,
}
