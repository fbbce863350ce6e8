using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>The objects that a <see cref="StoreTenure"/> works with.</summary>
internal sealed record TenureServices
{
    /// <summary>The name of the store with its prefix, for messages.</summary>
    public required string Place { get; init; }

    public required OwnerTokens Tokens { get; init; }

    public required OwnerFile File { get; init; }

    public required CatalogProgress Progress { get; init; }

    /// <inheritdoc cref="StoreComparison.LacksAllCopiesAsync"/>
    public required Func<Task<bool>> LacksAllCopiesAsync { get; init; }

    /// <inheritdoc cref="StoreComparison.FindDifferenceAsync"/>
    public required Func<Task<string?>> FindDifferenceAsync { get; init; }

    /// <summary>Returns null while the broker's metadata lacks its registration.</summary>
    public required Func<Membership?> Membership { get; init; }

    /// <summary>Returns the time between two rounds.</summary>
    public required Func<long> IntervalMs { get; init; }

    public required ConditionBoard Conditions { get; init; }

    public required CancellationToken Stopping { get; init; }
}
