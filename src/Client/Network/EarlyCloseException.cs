namespace KRaftSharp.Client.Network;

/// <summary>A connection was closed before its first response. The message guesses at a wrong security setting, which
/// misleads if the address has worked before.</summary>
internal sealed class EarlyCloseException(string advice, Exception? cause = null) : IOException(advice, cause);
