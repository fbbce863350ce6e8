namespace KRaftSharp.Quorum.Metadata.Loading;

/// <summary>The thresholds for writing a snapshot.</summary>
public sealed record MetadataLoaderOptions
{
    /// <summary>metadata.log.max.record.bytes.between.snapshots.</summary>
    public long MaxRecordBytesBetweenSnapshots { get; init; } = 20 * 1024 * 1024;

    /// <summary>metadata.log.max.snapshot.interval.ms; 0 turns snapshots by age off.</summary>
    public long MaxSnapshotIntervalMs { get; init; } = 60 * 60 * 1000;
}
