using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Estimates the time for which a node's disks take the writes to tiered topics if nothing is copied. Not
/// thread-safe.</summary>
/// <remarks>It counts appended bytes. The free space is no guide: it stays level while segments that were copied
/// earlier still leave the disk.</remarks>
internal sealed class DiskForecast(KafkaNode node, long startMs)
{
    private const long WindowMs = 300_000;
    private const long MinStepMs = 1000;

    private readonly Queue<(long AtMs, long Bytes)> _totals = new([(startMs, 0)]);
    private Dictionary<TopicTraffic, long> _appended = [];
    private (long AtMs, long Bytes) _last = (startMs, 0);

    public void Sample(long nowMs)
    {
        if (nowMs - _last.AtMs < MinStepMs)
        {
            return;
        }

        Dictionary<TopicTraffic, long> appended = [];
        long added = 0;
        foreach (Partition partition in node.Replicas?.Partitions ?? [])
        {
            // Note the counters of all topics, also of those that are not tiered. If a user then enables tiering for a
            // topic, its earlier bytes do not count as new writes.
            TopicTraffic traffic = partition.Traffic;
            long bytes = traffic.BytesIn + traffic.ReplicationBytesIn;
            if (appended.TryAdd(traffic, bytes) && partition.Log.Options.Tiering is { IsCopyDisabled: false })
            {
                added += bytes - _appended.GetValueOrDefault(traffic);
            }
        }

        (_appended, _last) = (appended, (nowMs, _last.Bytes + added));
        _totals.Enqueue(_last);
        while (_totals.Count > 2 && nowMs - _totals.Peek().AtMs > WindowMs)
        {
            _totals.Dequeue();
        }
    }

    /// <summary>Returns the time until all recent writes together would fill the fullest disk, or null without any.
    /// </summary>
    public long? FullInMs()
    {
        (long firstMs, long firstBytes) = _totals.Peek();
        long? free = node.Disks.Where(disk => disk.IsOnline).Min(disk => (long?)disk.FreeBytes);
        return _last.Bytes > firstBytes
            ? (long?)(free * (double)(_last.AtMs - firstMs) / (_last.Bytes - firstBytes))
            : null;
    }
}
