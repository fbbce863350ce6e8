namespace KRaftSharp.Tests.Property.Simulation.Checkers;

/// <summary>The state of one replica on a running node.</summary>
internal sealed record PartitionView(
    int NodeId,
    int Life,
    string Partition,
    bool IsLeader,
    int LeaderEpoch,
    long LogStartOffset,
    long HighWatermark,
    long LogEndOffset)
{
    public IReadOnlyList<int> Isr { get; init; } = [];

    /// <summary>The offset below which the records are flushed. It has no limit in a log that need not flush.</summary>
    public long FlushedEnd { get; init; } = long.MaxValue;
}
