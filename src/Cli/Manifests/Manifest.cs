using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Manifests;

/// <summary>The topics, ACLs and quotas of a file or of a cluster. A section that is left out is null.</summary>
/// <remarks>Each <c>Place</c> is the file and the line that an entry comes from, for error messages. It is empty for
/// what was read from a cluster.</remarks>
internal sealed record Manifest(Section<TopicEntry>? Topics, Section<AclEntry>? Acls, Section<QuotaEntry>? Quotas);

internal sealed record Section<T>(IReadOnlyList<T> Entries, string Place = "");

/// <param name="Partitions">Null if the file does not say, so that any number is accepted.</param>
/// <param name="ReplicationFactor">Null if the file does not say. From a cluster, null if the topic's partitions have
/// different numbers of replicas.</param>
internal sealed record TopicEntry(
    string Name, int? Partitions, int? ReplicationFactor, IReadOnlyList<Setting> Configs, string Place = "")
{
    /// <summary>In a file, true if the changes of this topic's configs need no consent.</summary>
    public bool AllowsDestructive { get; init; }

    /// <summary>From a cluster, the <c>retention.ms</c> that a restore has turned off, or null.</summary>
    public string? LiftedRetention { get; init; }
}

internal sealed record Setting(string Key, string Value, string Place = "");

internal sealed record AclEntry(AclBinding Acl, string Place = "");

internal sealed record QuotaEntry(QuotaEntity Entity, string Key, double Value, string Place = "");
