namespace KRaftSharp.Registry.Rules;

/// <summary>The limits for the memory of a registry.</summary>
/// <param name="MaxStoredBytes">For the state. Beyond it writes are rejected, but the topic is still loaded.</param>
/// <param name="MaxCachedBytes">For the parsed schemas that encode and decode records.</param>
/// <param name="MaxDecodedBytes">For the JSON of one key or value.</param>
public sealed record RegistryLimits(
    long MaxStoredBytes = long.MaxValue, long MaxCachedBytes = 256 << 20, int MaxDecodedBytes = 64 << 20)
{
    /// <summary>Returns the registry's shares of a node's heap.</summary>
    public static RegistryLimits Of(long heapBytes) =>
        new(heapBytes / 16 * 9, Math.Min(heapBytes / 16, 256 << 20), (int)Math.Min(heapBytes / 128, 64 << 20));
}
