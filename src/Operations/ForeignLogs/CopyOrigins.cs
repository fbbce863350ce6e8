using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>Asks another cluster whether a topic there is itself a mirror's copy, and which records it lacks.</summary>
/// <remarks>Say cluster B mirrors a topic from A and has missed 10 offsets. A backup or a further mirror of B must pass
/// that fact on, and a mirror from B back to A must not copy the topic in a circle. The question and the answer are
/// tagged fields of Metadata, which Apache Kafka ignores. See docs/internals/mirror.md.</remarks>
internal static class CopyOrigins
{
    /// <summary>Returns a request for metadata that also asks for the origins and the time of the bootstrap.
    /// </summary>
    public static MetadataRequest Request(IEnumerable<string> topics) => new()
    {
        Topics = [.. topics.Select(static name => new MetadataRequest.MetadataRequestTopic { Name = name })],
        AllowAutoTopicCreation = false,
        UnknownTags = OwnMessages.CopyOrigin.ToFields(true),
    };

    /// <summary>Returns null for a topic that lacks nothing, unless a mirror writes it.</summary>
    public static CopyOriginData? Of(MetadataResponse.MetadataResponseTopic topic) =>
        OwnMessages.CopyOrigin.Response.Read(topic.UnknownTags);

    /// <summary>Returns all notes on missing records (lacks) of an origin. The two that <see cref="HolesOf"/>
    /// returns have fields of their own.</summary>
    public static IEnumerable<Lack> LacksOf(CopyOriginData origin) =>
        HolesOf(origin.Mirror, origin.Lost, origin.MayLackTombstones, origin.IsAccepted)
            .Concat(LackList.Decode(origin.Lacks));

    /// <summary>Returns the lacks for the two losses that a mirror stores with its progress: offsets that the source
    /// deleted too early, and tombstones that compaction may have removed.</summary>
    public static IEnumerable<Lack> HolesOf(string mirror, long skipped, bool mayLackTombstones, bool isAccepted)
    {
        if (skipped > 0)
        {
            yield return new(LackKind.Skipped, End: skipped, Mirror: mirror, IsAccepted: isAccepted);
        }

        if (mayLackTombstones)
        {
            yield return new(LackKind.Tombstones, Mirror: mirror, IsAccepted: isAccepted);
        }
    }

    /// <summary>True if a topic is a read-only copy from this cluster, through any number of mirrors.</summary>
    public static bool ComesFrom(MetadataResponse.MetadataResponseTopic topic, ClusterIdentity cluster) =>
        cluster.IsAmong(Of(topic)?.Clusters ?? []);
}
