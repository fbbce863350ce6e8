namespace KRaftSharp.Mirror.Sources;

/// <summary>A partition of the source, with the leader epoch that a request expects there, or -1 for any.</summary>
internal sealed record SourcePartition(string Topic, int Index, int LeaderEpoch)
{
    /// <summary>The epoch whose end shows if the source still has our records, or -1.</summary>
    public int CopiedEpoch { get; init; } = -1;
}
