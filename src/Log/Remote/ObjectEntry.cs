namespace KRaftSharp.Log.Remote;

/// <summary>An object in a list.</summary>
/// <param name="WrittenAt">The time of the write, by the store's clock.</param>
public readonly record struct ObjectEntry(string Key, long Size, DateTimeOffset WrittenAt)
{
    /// <summary>True if the object is in a storage class or tier that cannot be read at once, such as S3 Glacier.
    /// </summary>
    public bool IsArchived { get; init; }
}
