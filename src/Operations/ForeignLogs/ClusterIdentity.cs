using System.Globalization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The identity of a cluster: its id, and the time of its bootstrap.</summary>
/// <remarks>The id alone is not enough. For example, containers with the image's default id have it at every site, and
/// get it again after the loss of their volumes. The time of the bootstrap tells them apart. It survives upgrades, disk
/// snapshots and a recovery of the quorum.</remarks>
/// <param name="FoundedMs">The time of the first batch of the metadata log. Null for Apache Kafka, for releases before
/// 0.6, and if retention deleted that batch before a node noted it.</param>
internal readonly record struct ClusterIdentity(string Id, long? FoundedMs)
{
    /// <summary>The entries for this cluster in <see cref="CopyOriginData.Clusters"/>. Releases before 0.6 look only
    /// for the plain id, and pass the other entry on.</summary>
    public string[] Entries =>
        FoundedMs is { } ms ? [Id, string.Create(CultureInfo.InvariantCulture, $"{Id}@{ms}")] : [Id];

    public static ClusterIdentity Of(string id, QuorumHistory? history) =>
        new(id, history is { Checksum: not null } exact ? exact.FoundedMs : null);

    /// <param name="response">The response to a request that asks for the origins of copies.</param>
    public static ClusterIdentity Of(MetadataResponse response) =>
        new(response.ClusterId ?? "", OwnMessages.Founding.Read(response.UnknownTags)?.FoundedMs);

    public static ClusterIdentity SourceOf(MirrorDefinition mirror) =>
        new(mirror.SourceClusterId, mirror.SourceFoundedMs);

    /// <summary>True if the two cannot be the same cluster.</summary>
    public bool DiffersFrom(ClusterIdentity other) =>
        Id != other.Id || (FoundedMs is { } own && other.FoundedMs is { } theirs && own != theirs);

    /// <summary>True if the <see cref="Entries"/> of some clusters include this one. The id decides alone if no entry
    /// has a time for it.</summary>
    public bool IsAmong(IReadOnlyCollection<string> entries)
    {
        string timed = Id + "@";
        return entries.Any(entry => entry.StartsWith(timed, StringComparison.Ordinal))
            ? FoundedMs is not null && entries.Contains(Entries[^1])
            : entries.Contains(Id);
    }

    public override string ToString() => FoundedMs is { } ms ? $"{Id} ({new QuorumHistory(ms, Checksum: 0)})" : Id;
}
