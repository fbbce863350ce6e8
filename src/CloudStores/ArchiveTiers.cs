using KRaftSharp.Log.Remote;

namespace KRaftSharp.CloudStores;

/// <summary>The archive tiers of S3's Intelligent-Tiering. A list does not show them, so each object that can be in one
/// costs a request.</summary>
/// <param name="endpoint">The URL of the server; null or empty for that of a region of AWS.</param>
internal sealed class ArchiveTiers(string? endpoint, DateTimeOffset now)
{
    private const int MinBytes = 128_000;
    private static readonly TimeSpan MinAge = TimeSpan.FromDays(90);

    private readonly bool _isAmazon = string.IsNullOrEmpty(endpoint)
        || (Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url)
            && url.Host.EndsWith(".amazonaws.com", StringComparison.Ordinal));

    // AWS archives no small or young object. The rules of other makers are not known.
    public bool CanHold(string? storageClass, ObjectEntry entry) => storageClass == "INTELLIGENT_TIERING"
        && (!_isAmazon || (entry.Size >= MinBytes && now - entry.WrittenAt >= MinAge));
}
