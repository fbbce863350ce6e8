namespace KRaftSharp.Broker.ShareCoordinator;

/// <summary>A state change that a share partition's leader sends to the coordinator.</summary>
internal sealed record StateWrite(
    int StateEpoch, int LeaderEpoch, long StartOffset, int DeliveryCompleteCount, IReadOnlyList<StateBatch> Batches)
{
    /// <summary>Set by a new leader whose log has other records from this offset on. The write then changes nothing
    /// else.</summary>
    public long? TruncatesTo { get; init; }
}
