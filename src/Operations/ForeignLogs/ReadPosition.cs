namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The position of a mirror or a backup in the log that it copies from another cluster.</summary>
/// <remarks>Besides the offset, it has the facts by which <see cref="ForeignRead"/> checks that the next fetch response
/// is still from the same log. Say the copy ends with the batch 100 to 109, of leader epoch 7. After an interruption,
/// the reader fetches from 109. That batch must have the same timestamp as before, and no later batch may have an epoch
/// below 7. See docs/internals/mirror.md.</remarks>
/// <param name="Offset">The first offset that the copy lacks.</param>
internal readonly record struct ReadPosition(long Offset)
{
    /// <summary>True if the copy is empty and begins here. The first batch may then begin before the offset, because a
    /// log start can lie inside a batch. Anywhere else, such a batch proves another log.</summary>
    public bool IsStart { get; init; }

    /// <summary>True to read the copy's last batch again. Equal ids and epochs prove too little: a new topic without
    /// an id repeats them, and so does a cluster that was restored from a copy of its disks.</summary>
    public bool RepeatsLastBatch { get; init; }

    /// <summary>The timestamp of the copy's last batch, from <see cref="ForeignLog.MarkOf"/>; null if it is unknown.
    /// </summary>
    public long? LastMark { get; init; }

    /// <summary>A leader epoch that the copy has reached, or -1. If the source continues with a lower epoch, it has
    /// another log.</summary>
    public int MinEpoch { get; init; } = -1;

    /// <summary>The newest leader epoch whose batches may be taken, or -1 for any.</summary>
    public int MaxEpoch { get; init; } = -1;

    /// <summary>The state of the check of a gap at this position, from the last response.</summary>
    public GapCheck Gap { get; init; }

    /// <summary>The first offset whose batch is compared or copied.</summary>
    public long FirstOffset => RepeatsLastBatch ? Offset - 1 : Offset;

    /// <summary>The offset for the next fetch request.</summary>
    public long FetchOffset => Gap.AskedOffset ?? FirstOffset;
}
