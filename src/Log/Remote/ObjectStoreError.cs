namespace KRaftSharp.Log.Remote;

/// <summary>The cause of an <see cref="ObjectStoreException"/>.</summary>
public enum ObjectStoreError
{
    /// <summary>The store is down, too slow or too busy. A later call can succeed.</summary>
    Unavailable,

    /// <summary>The store refuses the login, or the login lacks a right.</summary>
    Denied,

    /// <summary>The store has no space left.</summary>
    Full,

    /// <summary>The bucket, container or folder does not exist.</summary>
    NoStore,

    /// <summary>The object does not exist.</summary>
    Missing,

    /// <summary>The object does not hold what was written.</summary>
    Damaged,

    /// <summary>The object is in a storage class from which it must be brought back before a read.</summary>
    Archived,

    /// <summary>A retention policy or a legal hold forbids replacing or deleting the object.</summary>
    Locked,

    /// <summary>The store rejects the request for another reason, and would do so again.</summary>
    Rejected,
}
