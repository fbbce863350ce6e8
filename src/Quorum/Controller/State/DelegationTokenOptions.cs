namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The delegation.token.* configs. Not a record, so that no generated text contains the secret.</summary>
public sealed class DelegationTokenOptions
{
    /// <summary>The key of the tokens' HMAC. Empty disables tokens.</summary>
    public string SecretKey { get; init; } = "";

    public long MaxLifetimeMs { get; init; } = 604_800_000;

    /// <summary>The time for which a new or renewed token is valid.</summary>
    public long ExpiryTimeMs { get; init; } = 86_400_000;

    public long ExpiryCheckIntervalMs { get; init; } = 3_600_000;
}
