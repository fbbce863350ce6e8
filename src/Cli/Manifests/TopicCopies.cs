using KRaftSharp.Backup.Clusters;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Messages;
using LackKind = KRaftSharp.Quorum.Metadata.LackKind;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Tells which topics a mirror or a restore still writes.</summary>
/// <remarks>The stored records of such a topic do not show what a change would delete. For example, a shorter retention
/// deletes nothing while the topic is empty, but then deletes the old records that arrive. The brokers name these
/// topics in their metadata, which needs no right on the cluster and no response from a mirror's source.</remarks>
internal sealed class TopicCopies(Dictionary<string, CopyOriginData> origins)
{
    public static async Task<TopicCopies> ReadAsync(
        KafkaAdmin admin, IEnumerable<string> topics, CancellationToken cancellation)
    {
        MetadataResponse metadata = await admin.Topics.MetadataAsync(topics, withRights: false, cancellation);
        return new(new(
            from topic in metadata.Topics
            let origin = CopyOrigins.Of(topic)
            where origin is not null
            select KeyValuePair.Create(topic.Name!, origin)));
    }

    /// <summary>True for a mirror's copy that is not writable yet.</summary>
    public bool IsMirrored(string topic) => origins.GetValueOrDefault(topic) is { Clusters: [_, ..] };

    /// <summary>True for a topic of a restore that runs, or has stopped before its end.</summary>
    /// <param name="retentionMs">The topic's own value. Brokers do not know of a restore with new offsets, so that
    /// restore marks its topics by this setting.</param>
    public bool IsRestoring(string topic, string? retentionMs) => NewOffsetsTarget.IsMark(retentionMs)
        || (origins.TryGetValue(topic, out CopyOriginData? origin)
            && CopyOrigins.LacksOf(origin).Any(lack => lack is { Kind: LackKind.Unfinished, IsInherited: false }));
}
