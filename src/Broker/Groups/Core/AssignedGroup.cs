using System.Collections.Immutable;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>A group whose partitions the coordinator assigns: its epochs and its target assignment.</summary>
internal abstract class AssignedGroup(string id) : Group(id)
{
    private ImmutableSortedDictionary<string, ImmutableSortedSet<TopicIdPartition>> _targets =
        Empty<ImmutableSortedSet<TopicIdPartition>>();

    /// <summary>The group epoch. Starts at 1 and grows with each change of members, subscriptions or topics.</summary>
    public int Epoch { get; set; } = 1;

    /// <summary>A hash of the subscribed topics, with their partitions and racks. A new hash starts a new
    /// epoch.</summary>
    public long MetadataHash { get; set; }

    /// <summary>The group epoch for which the target assignment was computed. The target is the assignment that the
    /// members are moving toward. It is outdated while this is below <see cref="Epoch"/>.</summary>
    public int TargetEpoch { get; set; } = 1;

    public long TargetTimestampMs { get; set; }

    /// <summary>The topics that <see cref="MetadataHash"/> was last compared with; null after loading.</summary>
    public TopicsImage? CheckedTopics { get; set; }

    protected IEnumerable<TopicIdPartition> TargetPartitions => _targets.Values.SelectMany(target => target);

    public ImmutableSortedSet<TopicIdPartition> TargetOf(string memberId) =>
        _targets.GetValueOrDefault(memberId) ?? [];

    public bool HasTarget(string memberId) => _targets.ContainsKey(memberId);

    public void SetTarget(string memberId, ImmutableSortedSet<TopicIdPartition>? target) =>
        _targets = target is null ? _targets.Remove(memberId) : _targets.SetItem(memberId, target);

    protected static ImmutableSortedDictionary<string, T> Empty<T>() =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}
