using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>Finds out if a topic of another cluster is itself the copy of a mirror.</summary>
internal static class CopyOrigins
{
    /// <summary>Returns a request for metadata that also asks for the origins.</summary>
    public static MetadataRequest Request(IEnumerable<string> topics) => new()
    {
        Topics = [.. topics.Select(static name => new MetadataRequest.MetadataRequestTopic { Name = name })],
        AllowAutoTopicCreation = false,
        UnknownTags = OwnMessages.CopyOrigin.ToFields(true),
    };

    /// <summary>Returns null for an original, and for a copy that has become writable without holes.</summary>
    public static CopyOriginData? Of(MetadataResponse.MetadataResponseTopic topic) =>
        OwnMessages.CopyOrigin.Response.Read(topic.UnknownTags);

    /// <summary>True if a topic is a read-only copy from this cluster, through any number of mirrors.</summary>
    public static bool ComesFrom(MetadataResponse.MetadataResponseTopic topic, string clusterId) =>
        Of(topic)?.Clusters.Contains(clusterId) == true;
}
