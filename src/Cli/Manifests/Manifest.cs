using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Manifests;

/// <summary>The topics, ACLs and quotas of a file or of a cluster. A section that is left out is null.</summary>
/// <remarks>A place is a file and a line. It is empty for what was read from a cluster.</remarks>
internal sealed record Manifest(Section<TopicEntry>? Topics, Section<AclEntry>? Acls, Section<QuotaEntry>? Quotas);

internal sealed record Section<T>(IReadOnlyList<T> Entries, string Place = "");

/// <param name="Partitions">Null for any number.</param>
/// <param name="ReplicationFactor">Null for any number; from a cluster, null if the partitions differ in it.</param>
internal sealed record TopicEntry(
    string Name, int? Partitions, int? ReplicationFactor, IReadOnlyList<Setting> Configs, string Place = "");

internal sealed record Setting(string Key, string Value, string Place = "");

internal sealed record AclEntry(AclBinding Acl, string Place = "");

internal sealed record QuotaEntry(QuotaEntity Entity, string Key, double Value, string Place = "");
