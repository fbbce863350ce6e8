namespace KRaftSharp.Log.Segments;

/// <summary>The batches of a segment that a scan has read. A comparison of replicas need not read them again.</summary>
/// <param name="Version">The version of the segment during the scan.</param>
/// <param name="Digest">The sum of their <see cref="BatchScanner.Digest"/>.</param>
internal sealed record ScannedPrefix(int Version, BatchLocation End, long Digest);
