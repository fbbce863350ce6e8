using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The services that all groups of a shard use.</summary>
internal sealed record GroupServices(
    GroupCoordinatorOptions Options, TimeProvider Time, Prng Random, Func<MetadataImage> Image)
{
    /// <summary>Reads the dynamic per-group configs.</summary>
    public GroupConfigReader Configs { get; init; } = GroupConfigReader.OfDefaults(Image);

    public EventLog Events { get; init; } = EventLog.Detached(Time);

    public RebalanceCounts Rebalances { get; init; } = new();

    public TopicHashes Hashes { get; } = new();

    public long WallClockMs => Time.WallClockMs();

    /// <summary>True if the assignment interval has passed. Always true, regardless of the clock, if the interval is 0
    /// or the group has had no assignment since it was empty (timestamp 0).</summary>
    public bool MayAssign(long lastAssignedMs, int intervalMs) =>
        lastAssignedMs == 0 || intervalMs == 0 || WallClockMs >= lastAssignedMs + intervalMs;

    /// <summary>Returns a random RFC 4122 UUID string, the suffix of Kafka's generated member ids.</summary>
    public string NewId()
    {
        Protocol.Uuid id = Random.NextUuid();
        string high = id.High.ToString("x16", null);
        string low = id.Low.ToString("x16", null);
        return $"{high[..8]}-{high[8..12]}-{high[12..]}-{low[..4]}-{low[4..]}";
    }
}
