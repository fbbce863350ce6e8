using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Network;

/// <summary>A connection to one broker. Requests are pipelined, and responses arrive in order.</summary>
internal interface IBrokerChannel : IAsyncDisposable
{
    BrokerAddress Address { get; }

    /// <summary>The number of pending requests, sent or not.</summary>
    int InFlight { get; }

    /// <summary>Sends a request with the highest version that both sides support.</summary>
    /// <remarks>Requests are sent in call order. The request and its memory must not change until the task completes;
    /// after that they can be reused. The task never throws: check <see cref="BrokerResponse.Status"/>.</remarks>
    /// <param name="versions">The versions that the caller can use.</param>
    /// <param name="timeout">The timeout, counted from this call. A late response closes the connection.</param>
    /// <param name="expectsResponse">False for a Produce with acks=0, which completes when it is written.</param>
    /// <param name="endsInline">True to run the continuation on the connection's thread, which saves a wake-up. The
    /// continuation must not block.</param>
    Task<BrokerResponse> SendAsync(
        IApiMessage request, VersionRange versions, TimeSpan timeout, bool expectsResponse = true,
        bool endsInline = false);
}
