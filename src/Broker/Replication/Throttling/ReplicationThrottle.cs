using System.Globalization;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Broker.Replication.Throttling;

/// <summary>Limits the replication rate of the replicas listed in topic configs, on the leader or follower side
/// (KIP-73). In-sync replicas are never delayed.</summary>
/// <remarks>A reassignment copies whole logs, and would take the network and the disks from clients. So an operator
/// sets a rate, such as 10 MB/s, and lists the moving replicas. Their bytes are measured together. Above the rate, a
/// leader sends them no records and a follower does not ask for them. Thread-safe. Nothing is measured while no topic
/// names a replica of this broker.</remarks>
/// <param name="rateKey">The broker config with the limit.</param>
/// <param name="replicasKey">The topic config that names the replicas.</param>
internal sealed class ReplicationThrottle(string rateKey, string replicasKey, int brokerId, QuotaWindows windows)
{
    private const string All = "*";

    // TakeShare carries unused credit, or a debt, of at most this time over to the next response. The shares only
    // spread the bytes evenly. The limit itself is checked as in Kafka, over the quota's windows.
    private const int MaxCarriedMs = 20;

    private readonly Lock _lock = new();
    private readonly SampledRate _measured = new(windows, isFullFromStart: false);
    private volatile IReadOnlyDictionary<string, IReadOnlySet<int>?> _topics =
        new Dictionary<string, IReadOnlySet<int>?>(StringComparer.Ordinal);
    private long _bytesPerSecond = long.MaxValue;
    private long _sharedAtMs;
    private double _creditBytes;

    /// <summary>Returns the current rate of the throttled replicas in bytes per second.</summary>
    public double Rate(long nowMs)
    {
        lock (_lock)
        {
            return _measured.Rate(nowMs);
        }
    }

    /// <summary>Reads the rate limit and the throttled replicas from the metadata.</summary>
    public void Update(MetadataDelta delta, MetadataImage image)
    {
        bool topicsChanged = false;
        bool rateChanged = false;
        foreach (ConfigResource resource in delta.ChangedConfigs)
        {
            topicsChanged |= resource.Type == ConfigResourceType.Topic;
            rateChanged |= resource.Type == ConfigResourceType.Broker;
        }

        if (rateChanged)
        {
            Volatile.Write(ref _bytesPerSecond, RateIn(image.Configs));
        }

        if (!topicsChanged)
        {
            return;
        }

        Dictionary<string, IReadOnlySet<int>?> topics = new(_topics, StringComparer.Ordinal);
        foreach (ConfigResource resource in delta.ChangedConfigs.Where(one => one.Type == ConfigResourceType.Topic))
        {
            topics.Remove(resource.Name);
            if (image.Configs.For(resource).TryGetValue(replicasKey, out string? text))
            {
                topics[resource.Name] = ReplicasIn(text);
            }
        }

        _topics = topics;
    }

    /// <summary>True when the local replica is listed as throttled.</summary>
    public bool Covers(TopicPartition partition) => _topics is { Count: > 0 } topics
        && topics.TryGetValue(partition.Topic, out IReadOnlySet<int>? partitions)
        && partitions?.Contains(partition.Partition) != false;

    /// <summary>True when the measured rate is above the limit.</summary>
    public bool IsExceeded(long nowMs)
    {
        lock (_lock)
        {
            return _measured.Rate(nowMs) > Volatile.Read(ref _bytesPerSecond);
        }
    }

    /// <summary>Returns the number of throttled bytes that the next response may have: as many as the limit allows in
    /// the time since the last call. Returns 0 while the limit is exceeded, or while the debt from a batch that was
    /// larger than its share is being paid off.</summary>
    /// <remarks>A follower may fetch its in-sync replicas with the same requests. Large responses, or many in a row,
    /// would then delay the producers of those partitions, so the bytes are spread evenly. A distant follower asks less
    /// often, and so gets more in each response.</remarks>
    /// <param name="pauseMs">The time until that batch is paid off, or null.</param>
    public int TakeShare(long nowMs, out long? pauseMs)
    {
        lock (_lock)
        {
            double perMs = Volatile.Read(ref _bytesPerSecond) / 1000.0, carried = perMs * MaxCarriedMs;
            _creditBytes = Math.Clamp(_creditBytes, -carried, carried) + (perMs * Math.Max(0, nowMs - _sharedAtMs));
            _sharedAtMs = nowMs;
            bool isExceeded = IsExceeded(nowMs);
            pauseMs = isExceeded || _creditBytes >= 0 ? null : (long)Math.Ceiling(-_creditBytes / perMs);
            return isExceeded || _creditBytes < 0 ? 0 : (int)Math.Clamp(_creditBytes, 1, int.MaxValue);
        }
    }

    public void Record(long bytes, long nowMs)
    {
        lock (_lock)
        {
            _measured.Record(bytes, nowMs);
            _creditBytes -= bytes;
        }
    }

    private long RateIn(ConfigsImage configs)
    {
        string? text = configs.For(ConfigResource.Broker(brokerId)).GetValueOrDefault(rateKey)
            ?? configs.For(ConfigResource.DefaultBroker).GetValueOrDefault(rateKey);
        return long.TryParse(text, CultureInfo.InvariantCulture, out long rate) ? rate : long.MaxValue;
    }

    /// <summary>Parses the throttled partitions of this broker. Returns null for all partitions.</summary>
    private HashSet<int>? ReplicasIn(string text)
    {
        if (text.Trim() == All)
        {
            return null;
        }

        HashSet<int> partitions = [];
        foreach (string item in ConfigValue.ParseList(text))
        {
            if (item.Split(':') is [var partition, var broker]
                && int.TryParse(partition, CultureInfo.InvariantCulture, out int index)
                && int.TryParse(broker, CultureInfo.InvariantCulture, out int id) && id == brokerId)
            {
                partitions.Add(index);
            }
        }

        return partitions;
    }
}
