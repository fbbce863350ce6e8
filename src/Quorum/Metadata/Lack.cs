namespace KRaftSharp.Quorum.Metadata;

/// <summary>A note that a topic is known to be incomplete, and why.</summary>
/// <remarks>A gap in the offsets is normal after compaction, so the log alone cannot show that records were lost. For
/// example, an operator gives up the corrupt offsets 100 to 199 of partition 0. The topic then gets an entry of the
/// kind <see cref="LackKind.GivenUp"/> for that range, which the health and the plan of each copy show. Each copy of
/// the topic inherits the entry, so that a backup of an incomplete topic does not look complete. <see cref="LackList"/>
/// stores the entries. See docs/internals/mirror.md.</remarks>
/// <param name="Partition">-1 for the whole topic.</param>
/// <param name="End">The offset after the range.</param>
/// <param name="TimeMs">The time up to which the topic is complete, in Unix milliseconds; 0 if it is unknown.</param>
/// <param name="Mirror">The mirror that has caused it, or an empty text.</param>
/// <param name="IsInherited">True if it has come with the records from another cluster or from a backup.</param>
/// <param name="IsAccepted">True if it needs no further consent, and is only named.</param>
public sealed record Lack(
    LackKind Kind, int Partition = -1, long First = 0, long End = 0, long TimeMs = 0, string Mirror = "",
    bool IsInherited = false, bool IsAccepted = false)
{
    /// <summary>True if retention has deleted the offsets anyway.</summary>
    /// <param name="startOf">Returns the log start of a partition, or null.</param>
    public bool HasExpired(Func<int, long?> startOf) => Partition >= 0 && End <= startOf(Partition);
}
