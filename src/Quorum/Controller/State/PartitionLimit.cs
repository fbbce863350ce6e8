using System.Globalization;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The number of partitions that a broker can hold, as leader or follower (after KIP-578).</summary>
/// <remarks>
/// <para>Each replica takes heap, so one request for too many partitions could make a broker run out of memory. The
/// limit lets the controller reject that request. By default it follows from the heap: 1 GiB allows 43,690 partitions.
/// </para>
/// <para>A broker registers its limit in the name of a feature, such as <c>kraftsharp.max.broker.partitions.43690</c>,
/// because a feature's level has only 15 bits. Every controller stores such a feature, also Apache Kafka's, so the
/// limit is known after a failover and while the broker is down.</para>
/// </remarks>
public static class PartitionLimit
{
    public static readonly string Remedy = HealthCodes.NearPartitionLimit.Remedy;

    // A replica takes about 10 KB. The rest is for requests, groups and the garbage collector.
    private const int HeapBytesPerPartition = 24 * 1024;
    private const string FeaturePrefix = OwnConfigs.MaxBrokerPartitions + ".";

    public static long ForHeap(long heapBytes) => heapBytes / HeapBytesPerPartition;

    public static BrokerRegistrationRequest.Feature ToFeature(long limit) =>
        new() { Name = FeaturePrefix + limit.ToString(CultureInfo.InvariantCulture), MaxSupportedVersion = 1 };

    /// <summary>Returns null for a broker that names no limit, as Apache Kafka does.</summary>
    public static long? Of(BrokerRegistration broker) =>
        broker.Features.Keys.FirstOrDefault(IsLimit) is { } name && long.TryParse(
            name.AsSpan(FeaturePrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long limit)
            ? limit
            : null;

    private static bool IsLimit(string feature) => feature.StartsWith(FeaturePrefix, StringComparison.Ordinal);
}
