namespace KRaftSharp.Client.Network;

/// <summary>The state of the connection of a <see cref="BrokerSocketChannel"/>.</summary>
internal enum ChannelState
{
    Idle,
    Connecting,
    Ready,

    /// <summary>The client closes the connection, with no request in flight.</summary>
    Retiring,

    /// <summary>The connection is closed, and its pending requests are being failed.</summary>
    Ending,
}
