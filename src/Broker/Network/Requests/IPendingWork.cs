namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The progress of a request whose handler has not completed.</summary>
internal interface IPendingWork
{
    /// <summary>True when the request no longer waits and is about to complete. Earlier responses then wait for this
    /// one, to share its send. Thread-safe.</summary>
    bool IsCompleting { get; }
}
