using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Divides the memory for unfinished records among the assigned partitions.</summary>
/// <remarks>Any partition can use the first half. The second half is shared equally, so that partitions whose records
/// wait cannot take it from the others. A partition is paused at half of these levels, which leaves room for a poll.
/// </remarks>
internal readonly record struct PendingLimit(long MaxBytes, int Partitions)
{
    private const long MaxPartitionBytes = 16 * 1024 * 1024;

    // The estimated bytes that a record and a header need besides their data, for their objects and tasks.
    private const int RecordOverhead = 512;
    private const int HeaderOverhead = 96;

    public static long SizeOf(ConsumerRecord record)
    {
        long size = (long)RecordOverhead + (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);
        for (int i = 0; i < record.Headers.Count; i++)
        {
            size += HeaderOverhead + record.Headers[i].Key.Length + (record.Headers[i].Value?.Length ?? 0);
        }

        return size;
    }

    /// <summary>Returns true if a partition that holds these bytes may take one more record.</summary>
    public bool Accepts(long totalBytes, long ownBytes) =>
        totalBytes < MaxBytes && (totalBytes < MaxBytes / 2 || ownBytes < ShareOf(MaxBytes / 2));

    /// <summary>Returns the bytes at which a partition is paused; zero if all must be.</summary>
    public long PauseAt(long totalBytes)
    {
        if (totalBytes >= MaxBytes)
        {
            return 0;
        }

        return totalBytes < MaxBytes / 4 ? MaxPartitionBytes : Math.Min(MaxPartitionBytes, ShareOf(MaxBytes / 4));
    }

    private long ShareOf(long bytes) => Math.Max(bytes / Math.Max(Partitions, 1), 1);
}
