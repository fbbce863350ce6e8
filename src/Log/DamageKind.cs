namespace KRaftSharp.Log;

/// <summary>The ways in which a log can lack records. The names are stored in a file.</summary>
public enum DamageKind
{
    /// <summary>The segment has invalid bytes in place of the records.</summary>
    Unreadable,

    /// <summary>The records are missing before the next segment. Only this note tells that from a legal gap.</summary>
    Hole,

    /// <summary>The records are missing at the log end, so their offsets will be written again.</summary>
    LostEnd,

    /// <summary>A batch of the segment has a wrong offset inside a gap. Records and order are right.</summary>
    Moved,

    /// <summary>The records are intact, but contradict another replica or another file. A comparison decides.</summary>
    Differs,

    /// <summary>No damage is known, but the offsets of the last batches may be wrong. A follower fetches them again.
    /// </summary>
    Unproven,

    /// <summary>No damage of its own: it explains the first holes, whose segments are gone with their indexes.
    /// </summary>
    RemovedStart,
}
