using System.Collections.Immutable;
using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>The persisted state of a consumer group member.</summary>
internal sealed record ConsumerMember(string Id)
{
    /// <summary>The epoch of a static member that has left temporarily.</summary>
    public const int LeftEpoch = -2;

    public string? InstanceId { get; init; }

    public string? RackId { get; init; }

    public string ClientId { get; init; } = "";

    public string ClientHost { get; init; } = "";

    /// <summary>The subscribed topic names.</summary>
    public ImmutableSortedSet<string> Topics { get; init; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The subscribed regular expression, or an empty string.</summary>
    public string Regex { get; init; } = "";

    public int RebalanceTimeoutMs { get; init; } = -1;

    public string? ServerAssignor { get; init; }

    public int Epoch { get; init; }

    public int PreviousEpoch { get; init; }

    public MemberState State { get; init; }

    public ImmutableSortedSet<TopicIdPartition> Assigned { get; init; } = [];

    public ImmutableSortedSet<TopicIdPartition> PendingRevocation { get; init; } = [];

    /// <summary>The member epoch in which each held partition was assigned (KIP-1251).</summary>
    public ImmutableSortedDictionary<TopicIdPartition, int> AssignmentEpochs { get; init; } =
        ImmutableSortedDictionary<TopicIdPartition, int>.Empty;

    /// <summary>Set if the member uses the classic protocol.</summary>
    public ClassicMemberInfo? Classic { get; init; }

    public bool IsClassic => Classic is not null;

    /// <summary>True if both members produce the same metadata record.</summary>
    public bool HasSameMetadata(ConsumerMember other) => InstanceId == other.InstanceId && RackId == other.RackId
        && ClientId == other.ClientId && ClientHost == other.ClientHost && HasSameSubscription(other)
        && RebalanceTimeoutMs == other.RebalanceTimeoutMs && ServerAssignor == other.ServerAssignor
        && Equals(Classic, other.Classic);

    public bool HasSameSubscription(ConsumerMember other) =>
        Regex == other.Regex && Topics.SetEquals(other.Topics);

    /// <summary>True if the subscription changed. A new member with an empty subscription is not a change.</summary>
    public bool ChangesSubscription(ConsumerMember? before) =>
        !HasSameSubscription(before ?? new ConsumerMember(Id));

    /// <summary>True if both members produce the same assignment record.</summary>
    public bool HasSameAssignment(ConsumerMember other) => Epoch == other.Epoch && State == other.State
        && PreviousEpoch == other.PreviousEpoch && Assigned.SetEquals(other.Assigned)
        && PendingRevocation.SetEquals(other.PendingRevocation)
        && AssignmentEpochs.SequenceEqual(other.AssignmentEpochs);

    /// <summary>Returns the epoch in which the partition was assigned, or null if the member does not hold
    /// it.</summary>
    public int? AssignmentEpochOf(TopicIdPartition partition) =>
        Holds(partition) ? AssignmentEpochs.GetValueOrDefault(partition, Epoch) : null;

    /// <summary>Returns a copy with the given partitions. New ones get assignment epoch
    /// <paramref name="epoch"/>.</summary>
    public ConsumerMember WithPartitions(
        ImmutableSortedSet<TopicIdPartition> assigned, ImmutableSortedSet<TopicIdPartition> revoked, int epoch) =>
        this with
        {
            Assigned = assigned,
            PendingRevocation = revoked,
            AssignmentEpochs = assigned.Union(revoked).ToImmutableSortedDictionary(
                partition => partition, partition => AssignmentEpochOf(partition) ?? epoch),
        };

    /// <summary>Marks a static member as temporarily left. The assignment epochs become 0, so that the process that
    /// replaces it may commit these partitions with any epoch.</summary>
    public ConsumerMember AsTemporarilyLeft() => this with
    {
        Epoch = LeftEpoch,
        PendingRevocation = [],
        AssignmentEpochs = Assigned.ToImmutableSortedDictionary(partition => partition, _ => 0),
    };

    /// <summary>True if the partition is assigned or not yet revoked, so no other member may get it.</summary>
    public bool Holds(TopicIdPartition partition) =>
        Assigned.Contains(partition) || PendingRevocation.Contains(partition);
}
