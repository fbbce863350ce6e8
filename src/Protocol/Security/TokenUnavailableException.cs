namespace KRaftSharp.Protocol.Security;

/// <summary>A login that could not start because no bearer token was available. Nothing has rejected the credentials,
/// so a retry can succeed. The message never holds a secret.</summary>
public sealed class TokenUnavailableException(string message) : IOException(message);
