using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>Tells which objects may be in an archive tier of S3's Intelligent-Tiering, where they cannot be read until
/// they are restored. A listing does not show that tier, so each such object costs a request of its own.</summary>
/// <param name="endpoint">The URL of the server; null or empty for that of a region of AWS.</param>
internal sealed class ArchiveTiers(string? endpoint, DateTimeOffset now)
{
    private const int MinBytes = 128_000;
    private static readonly TimeSpan MinAge = TimeSpan.FromDays(90);

    private readonly bool _isAmazon = string.IsNullOrEmpty(endpoint)
        || (Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url)
            && url.Host.EndsWith(".amazonaws.com", StringComparison.Ordinal));

    // True if the object may be archived. AWS archives no object that is small or young, so those need no request. The
    // rules of other S3 servers are not known, so each of their objects in this storage class is checked.
    public bool CanHold(string? storageClass, ObjectEntry entry) => storageClass == "INTELLIGENT_TIERING"
        && (!_isAmazon || (entry.Size >= MinBytes && now - entry.WrittenAt >= MinAge));
}
