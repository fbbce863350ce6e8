namespace KRaftSharp.Log.Storage;

/// <summary>The cause of a <see cref="StorageException"/>.</summary>
public enum StorageErrorKind
{
    /// <summary>A read, write or flush failed. The contents of the disk are unknown.</summary>
    Io = 0,

    /// <summary>No such file or directory.</summary>
    NotFound,

    /// <summary>The disk or the quota is full.</summary>
    NoSpace,

    /// <summary>The process lacks permission, or the file system is read-only.</summary>
    AccessDenied,

    /// <summary>Another process holds the directory's lock.</summary>
    Locked,

    /// <summary>A lookup has met damaged records. The disk works, and the log stays online.</summary>
    Damaged,

    /// <summary>A truncation must first copy the records that it removes (<c>CutKeeper</c>), and the disk has no room
    /// for that. The log is unchanged, and stays online.</summary>
    Postponed,
}
