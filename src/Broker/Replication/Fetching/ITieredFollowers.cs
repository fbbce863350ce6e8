namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Moves a follower's log past the records that are in tiered storage (KIP-405, KIP-1023). Any thread.
/// </summary>
/// <remarks>The partition must be paused until the callback. After an error its log is unchanged.</remarks>
internal interface ITieredFollowers
{
    /// <summary>Handles OFFSET_MOVED_TO_TIERED_STORAGE.</summary>
    void SkipAhead(FetchedPartition fetched, Action<FetchedPartition> ended);

    /// <summary>Keeps an empty replica from copying what is tiered, even if the leader still has it.</summary>
    /// <returns>False, without a callback, for any other replica.</returns>
    bool TrySkipAhead(FetchedPartition fetched, Action<FetchedPartition> ended);
}
