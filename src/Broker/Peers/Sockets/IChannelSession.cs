using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>One connection of a <see cref="PeerSocketChannel"/>. Disposal closes it, or ends its setup.</summary>
internal interface IChannelSession : IDisposable
{
    /// <summary>True after the handshake while no write is in progress. On the channel's strand.</summary>
    bool IsWritable { get; set; }

    /// <summary>True when the SASL session is about to end.</summary>
    bool IsExpiring { get; }

    /// <summary>Adds a call to the next write. Returns false if the peer does not support it.</summary>
    bool TryAdd(OutgoingCall call);

    /// <summary>Writes the added calls. Notifies the channel if the write fails or completes later.</summary>
    Task FlushAsync();

    /// <summary>Sets the connection up, runs until it ends, and then notifies the channel.</summary>
    Task RunAsync();
}
