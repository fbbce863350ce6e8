namespace KRaftSharp.Client.Network;

/// <summary>The inclusive range of API versions that a caller can use.</summary>
internal readonly record struct VersionRange(short Lowest, short Highest)
{
    /// <summary>All stable versions that this library supports.</summary>
    public static VersionRange All => new(0, short.MaxValue);
}
