namespace KRaftSharp.Log.Integrity;

/// <summary>The content that a <c>ReplicaCursor</c> finds at an offset of a replica during a repair.</summary>
internal enum ReplicaContent
{
    /// <summary>An intact batch, perhaps after a gap.</summary>
    Batch,

    /// <summary>No more records.</summary>
    End,

    /// <summary>Damage, or records of another history.</summary>
    Damage,

    /// <summary>It has given no usable response, and may have the records.</summary>
    Unknown,
}
