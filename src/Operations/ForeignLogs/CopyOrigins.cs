using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>Finds out if a topic of another cluster is itself a copy, and what it lacks.</summary>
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

    /// <summary>Returns all entries of an origin. Older releases know only the first two kinds.</summary>
    public static IEnumerable<Lack> LacksOf(CopyOriginData origin) =>
        HolesOf(origin.Mirror, origin.Lost, origin.MayLackTombstones, origin.IsAccepted)
            .Concat(LackList.Decode(origin.Lacks));

    /// <summary>Returns the entries for the two facts that a mirror stores with its progress.</summary>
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
