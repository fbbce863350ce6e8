namespace KRaftSharp.Client.Network;

/// <summary>The transport-level result of a request.</summary>
internal enum ResponseStatus
{
    Ok,

    /// <summary>The connection closed before the response. The request may have been executed.</summary>
    Disconnected,

    /// <summary>No connection could be made; the request was not sent.</summary>
    Unreachable,

    /// <summary>The request timed out. If it was sent, the connection is closed.</summary>
    TimedOut,

    /// <summary>The TLS or SASL handshake failed. The request was not sent.</summary>
    AuthenticationFailed,

    /// <summary>Client and broker share no version of this API. The request was not sent.</summary>
    UnsupportedVersion,
}
