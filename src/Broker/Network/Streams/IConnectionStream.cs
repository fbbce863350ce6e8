namespace KRaftSharp.Broker.Network.Streams;

/// <summary>The byte stream of one connection.</summary>
internal interface IConnectionStream : IDisposable
{
    /// <summary>Receives at least one byte. Returns 0 when the peer has closed its side.</summary>
    ValueTask<int> ReceiveAsync(Memory<byte> buffer);

    /// <summary>Sends all segments, in order. One call at a time.</summary>
    ValueTask SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments);

    /// <summary>Aborts the connection. Pending calls throw or return 0 bytes.</summary>
    void Abort();
}
