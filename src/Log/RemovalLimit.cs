namespace KRaftSharp.Log;

/// <summary>The offset and the delete horizon up to which a cleaner may remove tombstones and markers.</summary>
internal sealed record RemovalLimit(long EndOffset, long HorizonMs)
{
    public bool Covers(long endOffset, long horizonMs) => endOffset <= EndOffset && horizonMs <= HorizonMs;
}
