using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>Creates the exceptions of all kinds of stores, so that their messages have the same form.</summary>
public static class StoreErrors
{
    private const int MaxDetailLength = 500;

    /// <param name="action">A verb, such as "write".</param>
    /// <param name="key">The object or the prefix. It is empty for the whole store.</param>
    /// <param name="detail">The text of the store or of the system. It must hold no secret.</param>
    public static ObjectStoreException Of(
        ObjectStoreError error, IObjectStore store, string action, string key, string? detail = null)
    {
        string place = key.Length == 0 ? store.Name : $"{key} in {store.Name}";
        string more = string.IsNullOrWhiteSpace(detail) ? "" : $" ({OneLine(detail)})";
        return new ObjectStoreException(error, $"Cannot {action} {place}: {CauseOf(error)}{more}");
    }

    private static string CauseOf(ObjectStoreError error) => error switch
    {
        ObjectStoreError.Denied => "the store refuses the credentials, or they lack this permission",
        ObjectStoreError.Full => "the store is full",
        ObjectStoreError.NoStore => "the bucket, container or directory does not exist",
        ObjectStoreError.Missing => "the object does not exist",
        ObjectStoreError.Damaged => "the object is corrupt",
        ObjectStoreError.Archived => "the object is archived",
        ObjectStoreError.Locked => "the object is locked by a retention policy or a legal hold",
        ObjectStoreError.Rejected => "the store rejects the request",
        _ => "the store is not available",
    };

    // Shortens a server's error to one line, because a proxy can respond with a whole HTML page.
    private static string OneLine(string text) => ForeignText.OneLine(text, MaxDetailLength).Trim().TrimEnd('.');
}
