using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>The requests of one cloud, by full key. They throw the exceptions of its SDK, and can block.</summary>
internal interface ICloudApi : IDisposable
{
    Task PutAsync(string key, Stream body, CancellationToken cancellation);

    /// <summary>Returns false if the object exists.</summary>
    Task<bool> TryPutNewAsync(string key, Stream body, CancellationToken cancellation);

    /// <summary>Begins an upload in parts, and returns its id.</summary>
    Task<string> BeginAsync(string key, CancellationToken cancellation);

    /// <summary>Returns the name by which the part is committed.</summary>
    Task<string> PutPartAsync(string key, string upload, int index, Stream body, CancellationToken cancellation);

    Task CommitAsync(string key, string upload, string[] parts, CancellationToken cancellation);

    Task AbortAsync(string key, string upload, CancellationToken cancellation);

    /// <summary>Opens a range of an object. The range may end beyond the object's end. Returns null if it also begins
    /// beyond the object's last byte.</summary>
    Task<RangeBody?> GetAsync(string key, long position, int count, CancellationToken cancellation);

    /// <summary>Returns a page, and the token of the next one or null.</summary>
    /// <param name="limit">Renewed after each response, if the page needs several requests.</param>
    Task<(ObjectEntry[] Entries, string? Next)> ListAsync(string prefix, string? token, RequestLimit limit);

    /// <summary>Removes one page of unfinished uploads or empty folders. Returns the next token or null.</summary>
    Task<string?> AbortOldAsync(string prefix, DateTimeOffset before, string? token, CancellationToken cancellation);

    Task DeleteAsync(string key, CancellationToken cancellation);

    /// <summary>Returns the cause of an exception of the SDK, or null for any other, with a text without secrets.
    /// </summary>
    (ObjectStoreError Error, string Detail)? Explain(Exception error);
}

/// <summary>The response to a read.</summary>
/// <param name="ContentRange">The header of that name, or null if the server has sent the whole object.</param>
/// <param name="Owner">The response, which the reader disposes.</param>
internal sealed record RangeBody(Stream Content, long Length, string? ContentRange, IDisposable Owner);
