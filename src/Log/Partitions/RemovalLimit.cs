namespace KRaftSharp.Log;

/// <summary>The offset and the delete horizon up to which a cleaner may remove tombstones and markers. Other replicas
/// may still need the later ones (<c>IReplicaSet</c>).</summary>
internal sealed record RemovalLimit(long EndOffset, long HorizonMs)
{
    /// <summary>A limit that is never reached.</summary>
    public static RemovalLimit Never { get; } = new(long.MaxValue, long.MaxValue);

    public bool Covers(RemovalLimit? needed) => needed is not null && Covers(needed.EndOffset, needed.HorizonMs);

    public bool Covers(long endOffset, long horizonMs) => endOffset <= EndOffset && horizonMs <= HorizonMs;
}
