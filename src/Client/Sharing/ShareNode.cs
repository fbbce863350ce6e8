namespace KRaftSharp.Client.Sharing;

/// <summary>A share consumer's state for one broker: its session, the acknowledgements that wait for it, and its turn
/// for fetches. Only one request is in flight, because session epochs are sequential.</summary>
internal sealed class ShareNode(int id)
{
    public int Id => id;

    public ConsumerShareSession Session { get; } = new();

    /// <summary>The acknowledgements for the next request.</summary>
    public Acknowledgements Staged { get; } = new();

    /// <summary>The time of the oldest staged acknowledgement, on the runtime's clock.</summary>
    public long StagedSinceMs { get; set; }

    /// <summary>The acknowledgements in flight.</summary>
    public Acknowledgements InFlight { get; set; } = new();

    public bool IsBusy { get; set; }

    /// <summary>The time from which the broker counts as unresponsive, if the request is still in flight.</summary>
    public long OverdueAtMs { get; set; }

    /// <summary>The <see cref="PlannedFetch.Reserved"/> records of the request in flight.</summary>
    public int Reserved { get; set; }

    /// <summary>True if the last fetch acquired nothing.</summary>
    public bool IsIdle { get; set; }

    /// <summary>The time at which the last fetch was sent.</summary>
    public long FetchedAtMs { get; set; }

    /// <summary>The serial number of the last fetch from this broker. All brokers share one counter, and the broker
    /// with the lowest number has the next turn.</summary>
    public long Turn { get; set; }

    /// <summary>The time of the next search for locks to renew.</summary>
    public long RenewAtMs { get; set; }

    public int Failures { get; set; }

    /// <summary>The end of the backoff, on the runtime's clock.</summary>
    public long RetryAtMs { get; set; }
}
