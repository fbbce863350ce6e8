namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>The heartbeat state of one broker process. Only the active controller keeps it, in memory; see
/// <see cref="BrokerSessions"/>.</summary>
internal sealed class BrokerSession(int brokerId, long epoch)
{
    private long _arrivalMs = long.MinValue;

    public int BrokerId => brokerId;

    public long Epoch => epoch;

    /// <summary>The time of the last contact, or of the controller's activation.</summary>
    public long LastContactMs { get; set; }

    /// <summary>As <see cref="LastContactMs"/>, including heartbeats that still wait for the controller.</summary>
    public long LastHeardMs => Math.Max(LastContactMs, Volatile.Read(ref _arrivalMs));

    /// <summary>True if the broker has contacted this controller since its activation.</summary>
    public bool HasContact { get; set; }

    /// <summary>The time of the heartbeat that unfenced the broker.</summary>
    public long UnfencedMs { get; set; } = long.MinValue;

    /// <summary>The broker's position in the metadata log.</summary>
    public long MetadataOffset { get; set; } = -1;

    /// <summary>The offset of the last record with which the controller began the broker's controlled shutdown. The
    /// broker may stop once all active brokers have read that record.</summary>
    public long? ShutdownOffset { get; set; }

    /// <summary>The connection of the last request, or null if it has closed or fallen silent.</summary>
    public long? ConnectionId { get; set; }

    /// <summary>Notes the arrival of a heartbeat. Any thread.</summary>
    public void OnArrival(long nowMs) => Volatile.Write(ref _arrivalMs, nowMs);
}
