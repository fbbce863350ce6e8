namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>The requests of a comparison. The numbers are sent to other brokers.</summary>
internal enum CompareStep
{
    /// <summary>Takes a snapshot of the log, and returns its bounds.</summary>
    Open = 0,

    /// <summary>Reads the next part of the range. The last one returns the sums, and closes the snapshot.</summary>
    Read = 1,

    Close = 2,

    /// <summary>Tells a replica that no majority agrees with its records in the range. The replica notes that as
    /// damage, which starts its repair.</summary>
    Doubt = 3,

    /// <summary>Makes the leader forget how far the sender has copied the log. The sender is about to truncate its log,
    /// and must not join the ISR because of a fetch from before that.</summary>
    Forget = 4,
}
