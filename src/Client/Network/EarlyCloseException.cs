namespace KRaftSharp.Client.Network;

/// <summary>The peer closed a connection before its first response. The message advises the user to check the TLS or
/// SASL settings. <c>BrokerSocketChannel</c> recognizes this type, and leaves out the advice if the address has
/// responded before.</summary>
internal sealed class EarlyCloseException(string advice, Exception? cause = null) : IOException(advice, cause);
