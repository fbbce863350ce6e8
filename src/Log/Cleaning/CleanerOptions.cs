namespace KRaftSharp.Log.Cleaning;

/// <summary>The log.cleaner.* broker configs, with Kafka's defaults. All can change at run time.</summary>
public sealed record CleanerOptions
{
    /// <summary>log.cleaner.enable: false disables all compaction.</summary>
    public bool IsEnabled { get; init; } = true;

    /// <summary>log.cleaner.threads: the number of logs that are cleaned concurrently.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>log.cleaner.dedupe.buffer.size: memory of the offset maps of all threads together, in bytes.</summary>
    public long DedupeBufferBytes { get; init; } = 128 * 1024 * 1024;

    /// <summary>The heap limit, which can lower <see cref="DedupeBufferBytes"/>. Null for none.</summary>
    public long? HeapLimitBytes { get; init; }

    /// <summary>log.cleaner.io.buffer.load.factor: the maximum load factor of an offset map.</summary>
    public double LoadFactor { get; init; } = 0.9;

    /// <summary>log.cleaner.io.buffer.size: the total size of all threads' I/O buffers, in bytes.</summary>
    public int IoBufferBytes { get; init; } = 512 * 1024;

    /// <summary>log.cleaner.io.max.bytes.per.second: reads and writes of all threads together.</summary>
    public double MaxBytesPerSecond { get; init; } = double.MaxValue;

    /// <summary>log.cleaner.backoff.ms: the pause when there is nothing to clean.</summary>
    public long BackoffMs { get; init; } = 15_000;
}
