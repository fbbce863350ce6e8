using KRaftSharp.Protocol;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>A group as its coordinator lists it.</summary>
/// <param name="Type">classic, consumer, share or streams, as the broker spells it.</param>
internal sealed record ListedGroup(string Id, int Coordinator, string ProtocolType, string State, string Type)
{
    /// <summary>True when the group only stores offsets and has no membership protocol.</summary>
    public bool IsSimple => ProtocolType.Length == 0;

    public bool IsEmpty => State == "Empty";

    public bool IsClassic => Type.Equals("classic", StringComparison.OrdinalIgnoreCase);

    public bool IsShare => Type.Equals("share", StringComparison.OrdinalIgnoreCase);

    /// <summary>The state as HTTP APIs spell it, such as PREPARING_REBALANCE.</summary>
    public string UpperState => string.Concat(State.Select((letter, index) =>
        index > 0 && char.IsUpper(letter) ? $"_{letter}" : $"{char.ToUpperInvariant(letter)}"));
}

/// <summary>The committed offset of a group in one partition, or the start offset of a share group.</summary>
/// <param name="Lag">The lag that a share coordinator reports, or -1.</param>
/// <param name="Activity">Null for a share group, and from a coordinator that does not report it.</param>
internal sealed record GroupPosition(
    string Group, string Topic, int Partition, long Offset, long Lag = -1, OffsetActivity? Activity = null,
    bool IsKnown = true);

/// <summary>A group with its members.</summary>
/// <param name="Epoch">Null for a classic group, because DescribeGroups omits the generation.</param>
internal sealed record AdminGroupDescription(
    ListedGroup Group, string Assignor, int? Epoch, IReadOnlyList<AdminGroupMember> Members);

internal sealed record AdminGroupMember(
    string Id, string? InstanceId, string ClientId, string Host, int? Epoch,
    IReadOnlyList<(string Topic, int Partition)> Assignment)
{
    /// <summary>Returns the topics among some that a group has left, because its members read only others. The group's
    /// offsets there stay until they expire. During a rebalance the assignments say nothing, so none is returned.
    /// </summary>
    public static HashSet<string> LeftTopics(
        IEnumerable<string> topics, string state, IEnumerable<AdminGroupMember> members)
    {
        HashSet<string> assigned = [.. members.SelectMany(one => one.Assignment, (_, part) => part.Topic)];
        return state == "Stable" && assigned.Count > 0 ? [.. topics.Except(assigned)] : [];
    }
}
