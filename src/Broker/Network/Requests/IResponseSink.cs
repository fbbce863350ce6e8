namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Receives a connection's responses in order. Called on the connection's strand; must not block.</summary>
public interface IResponseSink
{
    /// <summary>Takes ownership of the response and disposes it after the send or when the connection closes.</summary>
    void Send(OutgoingResponse response);

    /// <summary>Sends the queued responses in one write.</summary>
    void Flush()
    {
    }

    /// <summary>True while unsent data prevents new requests from starting. The sink calls
    /// <see cref="RequestPipeline.Resume"/> when that ends.</summary>
    bool IsCongested => false;

    /// <summary>Closes the connection, for example after a malformed or unsupported request. Any thread.</summary>
    void CloseConnection();
}
