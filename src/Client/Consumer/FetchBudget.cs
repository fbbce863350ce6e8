using System.Numerics;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Client.Consumer;

/// <summary>Divides the consumer's memory for prefetched records, <see cref="ConsumerOptions.PrefetchMaxBytes"/>, among
/// partitions and requests. Owned by the polling caller.</summary>
/// <remarks>A consumer with 1,000 partitions that fetched 1 MiB for each would hold a gigabyte. So the more partitions
/// have a backlog, which means records waiting at the broker, the less each one requests. Backlogs may fill three
/// quarters of the memory. The rest is for responses in flight, and for partitions that are up to date. See
/// docs/internals/client.md.</remarks>
internal sealed class FetchBudget(ConsumerOptions options)
{
    private const int MinPartitionBytes = 64 * 1024;
    private const int MinBatchesPerFetch = 4;

    private readonly long _limit = options.PrefetchMaxBytes;
    private int _largestBatch = 1;

    /// <summary>The memory that the buffers of all partitions keep alive.</summary>
    public long HeldBytes { get; set; }

    public bool IsAmple => HeldBytes <= _limit / 2;

    public bool IsExceeded => HeldBytes > _limit;

    /// <summary>The limit for paused partitions. It leaves room to read the backlogs of the others.</summary>
    public long MaxPausedBytes => _limit * 5 / 8;

    public void NoteBatch(int bytes) => _largestBatch = Math.Max(_largestBatch, bytes);

    /// <summary>True if the partition's buffer is down to its last fetch, and there is memory for the next.</summary>
    public bool MayRefill(AssignedPartitionState state) => state.Buffer.PartsAfter(state.Position) switch
    {
        0 => HeldBytes <= (state.HasBacklog ? _limit * 3 / 4 : _limit),
        1 => IsAmple,
        _ => false,
    };

    /// <summary>Returns the bytes to request for one partition, given the number of partitions with a
    /// backlog.</summary>
    public int PartitionBytes(int backlogs, int windowBytes = FetchWindow.MinBytes)
    {
        long least = Math.Max(MinPartitionBytes, (long)MinBatchesPerFetch * _largestBatch);
        int bytes = (int)Math.Min(Math.Max(ShareOf(backlogs), least), options.FixedPartitionFetchBytes ?? windowBytes);

        // A broker cuts the last batch at the limit, and the next fetch must get that batch again. So the limit is
        // rounded down to whole batches.
        bytes -= bytes > _largestBatch ? bytes % _largestBatch : 0;

        // If the limit were below fetch.min.bytes, the broker would make each fetch wait for more data, even though the
        // partition has a backlog.
        return Math.Max(bytes, Math.Min(options.FetchMinBytes, options.MaxPartitionFetchBytes));
    }

    /// <summary>Returns the bytes to request from one broker, given the number of brokers with a backlog.</summary>
    public int ResponseBytes(int backlogs)
    {
        long share = ShareOf(Math.Max(backlogs, 2));
        long forRecords = share - (share / 64); // with its other fields, the response still fits a pooled array
        return (int)Math.Min(Math.Max(forRecords, 2L * options.FetchMinBytes), options.FetchMaxBytes);
    }

    // The share is a power of two, like the sizes of pooled arrays. So it also changes rarely, and a fetch session need
    // not send each partition's limit again.
    private long ShareOf(int users) => 1L << BitOperations.Log2((ulong)(_limit / 4 / Math.Max(users, 1)));
}
