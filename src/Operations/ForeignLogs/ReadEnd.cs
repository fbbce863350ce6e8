namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The reason why a <see cref="ForeignRead"/> has taken no further batch from a response.</summary>
internal enum ReadEnd
{
    /// <summary>The response has no more.</summary>
    Exhausted,

    /// <summary>The response proves that the log does not continue the copy.</summary>
    OtherLog,

    /// <summary>The next batch has an epoch that must be checked first. Kafka 2.1 does not fence the epoch of a fetch
    /// session, and a former leader can send a batch of its successor (KAFKA-18723).</summary>
    NewEpoch,

    /// <summary>Another batch or the high watermark contradicts the offsets of a batch. That is damage if it lasts.
    /// For a moment, an append or the cleaner can cause it.</summary>
    Disputed,

    /// <summary>The next batch cannot be parsed, or has a wrong checksum or impossible offsets.</summary>
    Damaged,
}
