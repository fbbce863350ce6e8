namespace KRaftSharp.Protocol.Security;

/// <summary>A login that the broker refused because it gets too many. Nothing has rejected the credentials, so a
/// retry can succeed.</summary>
/// <param name="refusal">The broker's text.</param>
public sealed class LoginLimitException(string refusal)
    : IOException($"the broker is at its limit of authentications per second ({refusal})")
{
    /// <summary>The least wait before the next login.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(1);
}
