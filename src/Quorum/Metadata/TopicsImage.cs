using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Protocol;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>All topics, by id and by name.</summary>
public sealed record TopicsImage
{
    public static TopicsImage Empty { get; } = new();

    /// <summary>Topics by id, in the order of ids.</summary>
    /// <remarks>Values are compared by reference. Otherwise each partition change would compare all
    /// partitions.</remarks>
    public ImmutableSortedDictionary<Uuid, TopicImage> ById { get; init; } =
        ImmutableSortedDictionary.Create<Uuid, TopicImage>(null, ReferenceEqualityComparer.Instance);

    /// <summary>Ids by name, in the order of names.</summary>
    public ImmutableSortedDictionary<string, Uuid> ByName { get; init; } =
        ImmutableSortedDictionary.Create<string, Uuid>(StringComparer.Ordinal);

    /// <summary>An index for detecting collisions in metric names. It holds the names with a dot or an underscore,
    /// keyed by the name with dots replaced by underscores.</summary>
    private ImmutableSortedDictionary<string, string> ByUnifiedName { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The number of replicas by broker, so that a request need not count all partitions.</summary>
    private ImmutableDictionary<int, int> ReplicaCounts { get; init; } = ImmutableDictionary<int, int>.Empty;

    public int Count => ById.Count;

    /// <summary>All topics in the order of their names.</summary>
    public IEnumerable<TopicImage> InNameOrder => ByName.Values.Select(id => ById[id]);

    public bool TryGet(string name, [NotNullWhen(true)] out TopicImage? topic)
    {
        topic = null;
        return ByName.TryGetValue(name, out Uuid id) && ById.TryGetValue(id, out topic);
    }

    public bool TryGet(Uuid id, [NotNullWhen(true)] out TopicImage? topic) => ById.TryGetValue(id, out topic);

    /// <summary>The partition, or null when the topic or the partition does not exist.</summary>
    public PartitionRegistration? Partition(string topicName, int partition) =>
        TryGet(topicName, out TopicImage? topic) ? topic.Partitions.GetValueOrDefault(partition) : null;

    /// <inheritdoc cref="Partition(string, int)"/>
    public PartitionRegistration? Partition(Uuid topicId, int partition) =>
        TryGet(topicId, out TopicImage? topic) ? topic.Partitions.GetValueOrDefault(partition) : null;

    /// <summary>Returns the number of a broker's replicas, with those that a move adds or removes.</summary>
    public int ReplicasOn(int brokerId) => ReplicaCounts.GetValueOrDefault(brokerId);

    public bool Equals(TopicsImage? other) => other is not null
        && ImageMaps.Same(ById, other.ById) && ImageMaps.Same(ByName, other.ByName);

    public override int GetHashCode() => ById.Count;

    /// <summary>Returns the existing topic whose metric names would collide with this name, or null.</summary>
    public string? CollidesWith(string name) =>
        MayCollide(name) ? ByUnifiedName.GetValueOrDefault(Unify(name)) : null;

    internal TopicsImage With(TopicImage topic)
    {
        if (ById.TryGetValue(topic.Id, out TopicImage? old) && old.Name == topic.Name)
        {
            return this with { ById = ById.SetItem(topic.Id, topic) };
        }

        return this with
        {
            ById = ById.SetItem(topic.Id, topic),
            ByName = ByName.SetItem(topic.Name, topic.Id),
            ByUnifiedName = MayCollide(topic.Name)
                ? ByUnifiedName.SetItem(Unify(topic.Name), topic.Name)
                : ByUnifiedName,
        };
    }

    /// <param name="changes">The difference for each broker.</param>
    internal TopicsImage WithReplicaChanges(Dictionary<int, int> changes) => this with
    {
        ReplicaCounts = ReplicaCounts.SetItems(
            changes.Select(change => KeyValuePair.Create(change.Key, ReplicasOn(change.Key) + change.Value))),
    };

    internal TopicsImage Without(TopicImage topic) => this with
    {
        ById = ById.Remove(topic.Id),
        ByName = ByName.Remove(topic.Name),
        ByUnifiedName = CollidesWith(topic.Name) == topic.Name
            ? ByUnifiedName.Remove(Unify(topic.Name))
            : ByUnifiedName,
    };

    private static bool MayCollide(string name) => name.AsSpan().ContainsAny('.', '_');

    private static string Unify(string name) => name.Replace('.', '_');
}
