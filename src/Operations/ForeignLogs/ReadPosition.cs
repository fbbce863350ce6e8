namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The end of a copy, and what the next response must fulfil to continue it.</summary>
/// <param name="Offset">The first offset that the copy lacks.</param>
internal readonly record struct ReadPosition(long Offset)
{
    /// <summary>True if the copy begins here. Only a log start can lie inside a batch.</summary>
    public bool IsStart { get; init; }

    /// <summary>True to read the copy's last batch again. Equal ids and epochs prove too little: a new topic without
    /// an id repeats them, and so does a cluster that was restored from a copy of its disks.</summary>
    public bool RepeatsLastBatch { get; init; }

    /// <summary>The result of <see cref="ForeignLog.MarkOf"/> for the copy's last batch.</summary>
    public long? LastMark { get; init; }

    /// <summary>A leader epoch that the copy has reached, or -1. A log that continues below it is another.</summary>
    public int MinEpoch { get; init; } = -1;

    /// <summary>The newest leader epoch whose batches may be taken, or -1 for any.</summary>
    public int MaxEpoch { get; init; } = -1;

    /// <summary>The <see cref="ForeignRead.Gap"/> of the last response.</summary>
    public GapCheck Gap { get; init; }

    /// <summary>The first offset whose batch is compared or copied.</summary>
    public long FirstOffset => RepeatsLastBatch ? Offset - 1 : Offset;

    public long FetchOffset => Gap.AskedOffset ?? FirstOffset;
}
