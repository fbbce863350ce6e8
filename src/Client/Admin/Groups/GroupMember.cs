namespace KRaftSharp.Client.Admin;

/// <summary>A member of a group.</summary>
public sealed record GroupMember(string Id, string ClientId, string Host)
{
    /// <summary><c>group.instance.id</c>; null for a dynamic member.</summary>
    public string? InstanceId { get; init; }

    public string? RackId { get; init; }

    /// <summary>In a streams group, the partitions that the assigned tasks read; otherwise null.</summary>
    internal IReadOnlyList<TopicPartition>? TaskPartitions { get; init; }

    /// <summary>The member epoch; -1 in classic groups.</summary>
    public int Epoch { get; init; } = -1;

    /// <summary>The subscribed topics; empty if the group type does not report them.</summary>
    public IReadOnlyList<string> Subscription { get; init; } = [];

    /// <summary>The assigned partitions. In a streams group: the subtopology and partition of each active
    /// task.</summary>
    public IReadOnlyList<TopicPartition> Assignment { get; init; } = [];

    /// <summary>The target assignment; null if the group type does not report it.</summary>
    public IReadOnlyList<TopicPartition>? Target { get; init; }

    /// <summary>True for a member of a consumer group that still uses the classic protocol (KIP-1099).</summary>
    internal bool IsClassic { get; init; }
}
