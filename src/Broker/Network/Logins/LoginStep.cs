namespace KRaftSharp.Broker.Network.Logins;

/// <summary>The result of one frame of a login.</summary>
/// <param name="Response">The bytes to send, with their length; null for none.</param>
/// <param name="Error">The reason to close the connection, for the log output; null to continue.</param>
internal readonly record struct LoginStep(byte[]? Response, string? Error = null)
{
    /// <summary>True if the session has ended, which is not a failed login.</summary>
    public bool IsExpired { get; init; }
}
