using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>Decides when one fetcher sends its next request, and how much it asks for. An <see cref="InSyncPace"/>
/// reports to <see cref="FetchPriority"/> when it falls behind, and a <see cref="BacklogPace"/> then waits. On the
/// fetcher's strand.</summary>
internal interface IFetchPace
{
    /// <summary>True if the fetcher must not send a request yet.</summary>
    bool MustWait(long nowMs);

    /// <summary>Notes a request, and may lower its limits.</summary>
    void OnSending(FetchRequest request, int partitionMaxBytes, long nowMs);

    void OnResponse(ResponseSize size, long nowMs);

    /// <summary>Notes that the fetcher has lost its leader, or has nothing to fetch.</summary>
    void OnStopped();
}
