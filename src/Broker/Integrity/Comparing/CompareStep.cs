namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>The requests of a comparison. The numbers are sent to other brokers.</summary>
internal enum CompareStep
{
    /// <summary>Takes a snapshot of the log, and returns its bounds.</summary>
    Open = 0,

    /// <summary>Reads the next part of the range. The last one returns the sums, and closes the snapshot.</summary>
    Read = 1,

    Close = 2,

    /// <summary>Tells a replica that no majority agrees with it in the range.</summary>
    Doubt = 3,

    /// <summary>Makes the leader forget the sender's progress, so that it cannot join the ISR by an old fetch.
    /// </summary>
    Forget = 4,
}
