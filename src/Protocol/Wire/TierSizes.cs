namespace KRaftSharp.Protocol;

/// <summary>The sizes of a tiered partition, as its leader reports them in <see cref="OwnMessages.Tiers"/>.</summary>
/// <param name="TotalBytes">The size of the whole log. A segment that is local and remote counts once.</param>
/// <param name="UploadLagBytes">The size of the closed segments that are not copied yet.</param>
/// <param name="Error">The cause for which the last round of copying or expiry failed, or null.</param>
public sealed record TierSizes(
    string Topic, int Partition, long LocalBytes, long RemoteBytes, long TotalBytes, long UploadLagBytes,
    string? Error);
