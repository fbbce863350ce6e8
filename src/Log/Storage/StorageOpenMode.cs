namespace KRaftSharp.Log.Storage;

/// <summary>The modes for opening a file.</summary>
public enum StorageOpenMode
{
    /// <summary>For reading and writing; must exist.</summary>
    Existing,

    /// <summary>For reading and writing; created empty when it does not exist.</summary>
    OpenOrCreate,

    /// <summary>For reading and writing; emptied when it exists.</summary>
    CreateOrTruncate,

    /// <summary>For reading only; must exist.</summary>
    Read,

    /// <summary>Like <see cref="Existing"/>, but it may take no descriptor, and report no error, until it is used.
    /// </summary>
    AtFirstUse,
}
