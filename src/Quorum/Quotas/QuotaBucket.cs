namespace KRaftSharp.Quorum.Quotas;

/// <summary>The clients that share one quota, identified by user, client id or both.</summary>
/// <param name="User">The user, or empty if all users share the quota.</param>
/// <param name="ClientId">The client id, or empty if all client ids share the quota.</param>
public readonly record struct QuotaBucket(string User, string ClientId)
{
    /// <summary>An estimate of the memory for this bucket and its measurements. It includes the names, because clients
    /// can choose long ones.</summary>
    public int Bytes => 512 + (sizeof(char) * (User.Length + ClientId.Length));

    /// <summary>The one bucket that further clients share when the memory for buckets is used up.</summary>
    public static QuotaBucket Shared { get; } = new("", "");
}
