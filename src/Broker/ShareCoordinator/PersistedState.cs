namespace KRaftSharp.Broker.ShareCoordinator;

/// <summary>The state of one share partition as stored in the state topic. <see cref="ShareStateShard"/> explains
/// it.</summary>
internal sealed record PersistedState
{
    /// <summary>An unknown start offset. The group's configs then choose it.</summary>
    public const long NoOffset = -1;

    /// <summary>An unknown delivery complete count.</summary>
    public const int NoCount = -1;

    /// <summary>Grows with each snapshot.</summary>
    public int SnapshotEpoch { get; init; }

    /// <summary>The group epoch at initialization. It fences earlier initializations.</summary>
    public int StateEpoch { get; init; }

    /// <summary>The epoch of the last leader that read the state.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>The epoch of the last leader that wrote the state, whose log the offsets refer to. Null after a reset,
    /// and if Apache Kafka or an older release has stored the state.</summary>
    public int? WriterEpoch { get; init; }

    /// <summary>The offset of the first incomplete record, or <see cref="NoOffset"/>.</summary>
    public long StartOffset { get; init; } = NoOffset;

    /// <summary>The number of complete records at or above <see cref="StartOffset"/>, or
    /// <see cref="NoCount"/>.</summary>
    public int DeliveryCompleteCount { get; init; } = NoCount;

    /// <summary>Sorted by offset, without overlaps.</summary>
    public IReadOnlyList<StateBatch> Batches { get; init; } = [];

    public long CreateTimestampMs { get; init; }

    public long WriteTimestampMs { get; init; }

    /// <summary>The offset after the last one that the state tells about.</summary>
    public long EndOffset => Batches is [.., var last] ? last.LastOffset + 1 : StartOffset;

    /// <summary>Returns the state without what it tells about this offset and the later ones.</summary>
    public PersistedState TruncatedTo(long end)
    {
        StateBatch[] kept =
        [
            .. Batches.Where(batch => batch.FirstOffset < end)
                .Select(batch => batch with { LastOffset = Math.Min(batch.LastOffset, end - 1) }),
        ];
        return this with
        {
            StartOffset = Math.Min(StartOffset, end),
            Batches = kept,
            DeliveryCompleteCount = (int)kept
                .Where(batch => batch.State is RecordState.Acknowledged or RecordState.Archived)
                .Sum(batch => batch.LastOffset - batch.FirstOffset + 1),
        };
    }
}
