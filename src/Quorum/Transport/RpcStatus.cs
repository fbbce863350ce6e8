namespace KRaftSharp.Quorum.Transport;

/// <summary>The transport status of a request to another node.</summary>
public enum RpcStatus
{
    Ok,

    /// <summary>The connection closed before the response. The request may have been processed.</summary>
    Disconnected,

    /// <summary>The connection was refused: no process listens there, or a firewall rejects it.</summary>
    Refused,

    /// <summary>The request timed out and the connection was closed.</summary>
    TimedOut,

    /// <summary>The peer supports no version of this API that can express the request.</summary>
    UnsupportedVersion,
}
