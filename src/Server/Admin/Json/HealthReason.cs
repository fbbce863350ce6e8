using System.Text.Json.Serialization;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>The severity of a health condition.</summary>
public enum HealthStatus
{
    Green,

    /// <summary>Everything is available, but one more failure may change that.</summary>
    Yellow,

    /// <summary>Part of the cluster is unavailable.</summary>
    Red,
}

/// <summary>One unhealthy condition.</summary>
/// <param name="Code">A stable identifier for scripts.</param>
/// <param name="Examples">Some of the affected partitions or brokers.</param>
public sealed record HealthReason(
    HealthStatus Status, string Code, string Message, IReadOnlyList<string> Examples)
{
    /// <summary>Sentences about the affected items. The console and the tool show each on its own line, in place of
    /// the examples.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Details { get; init; }

    /// <summary>The code of the reason in the same report that fully explains this one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }
}

/// <summary>A wrong setting of one of the cluster's own topics, with its remedy.</summary>
/// <param name="IsMissing">True if a node of 0.9 repeats its condition too-few-brokers here. Such an entry is no
/// wrong setting, and must be skipped while 0.9 can be a peer.</param>
internal sealed record TopicFault(string Topic, string Text, bool IsMissing = false);

/// <summary>A node that does not respond to this one.</summary>
/// <param name="SinceMs">The time of its last response, or of the first attempt if there was none.</param>
/// <param name="Cause">The result of the last attempt, such as "refuses the connection".</param>
public sealed record UnreachableNode(int Node, long SinceMs, string Cause);

/// <summary>The lack of an active controller, as one node sees it. Its metadata may be outdated.</summary>
/// <param name="Message">The cause, the remedy and the unreachable nodes.</param>
/// <param name="IsMajorityLost">False if enough voters respond to elect a leader.</param>
/// <param name="MetadataTimeMs">The time of the node's newest metadata record, or null if it has read none.</param>
public sealed record ControllerOutage(string Message, bool IsMajorityLost, long? MetadataTimeMs);

/// <summary>A broker's last complete scan for corruption (scrubbing), and what it has found and repaired since its
/// start.</summary>
public sealed record NodeScan(int Node, long? CompletedMs, long DamagedLogs, long RepairedLogs, long RebuiltIndexes);

/// <summary>The overall health status and its reasons.</summary>
public sealed record HealthResult(HealthStatus Status, IReadOnlyList<HealthReason> Reasons)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ControllerOutage? Outage { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<UnreachableNode>? Unreachable { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NodeScan>? Scans { get; init; }

    /// <summary>In a restart check: the findings that end when other nodes are back and in sync.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<HealthReason>? WaitFor { get; init; }

    internal static HealthResult Of(IReadOnlyList<HealthReason> reasons) => new(
        reasons.Count == 0 ? HealthStatus.Green : reasons.Max(reason => reason.Status), reasons);
}
