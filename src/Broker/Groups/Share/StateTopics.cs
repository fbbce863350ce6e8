using System.Collections.Immutable;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>Tracks the partitions for which a share group has state in the share coordinator (KIP-932).</summary>
/// <remarks>The group stores its intention here before it calls the share coordinator, and the result afterwards. So a
/// call that fails, or is cut off by a change of the coordinator, can be repeated. <see cref="ShareGroupCoordinator"/>
/// makes the calls.</remarks>
internal sealed record StateTopics
{
    public static StateTopics None { get; } = new();

    /// <summary>Partitions whose initialization was requested and is not confirmed yet.</summary>
    public ImmutableSortedDictionary<Uuid, StateTopic> Initializing { get; init; } =
        ImmutableSortedDictionary<Uuid, StateTopic>.Empty;

    /// <summary>Partitions whose state exists. Only these are assigned to members.</summary>
    public ImmutableSortedDictionary<Uuid, StateTopic> Initialized { get; init; } =
        ImmutableSortedDictionary<Uuid, StateTopic>.Empty;

    /// <summary>The names, by id, of topics whose state is being deleted.</summary>
    public ImmutableSortedDictionary<Uuid, string> Deleting { get; init; } =
        ImmutableSortedDictionary<Uuid, string>.Empty;

    public bool Contains(Uuid topic) => Initializing.ContainsKey(topic) || Initialized.ContainsKey(topic);

    /// <summary>Marks partitions as initializing and cancels pending deletions of their topics.</summary>
    public StateTopics Begin(IReadOnlyDictionary<Uuid, StateTopic> topics)
    {
        ImmutableSortedDictionary<Uuid, StateTopic> initializing = Union(Initializing, topics);
        return this with { Initializing = initializing, Deleting = Deleting.RemoveRange(initializing.Keys) };
    }

    /// <summary>Marks partitions as initialized.</summary>
    public StateTopics Complete(IReadOnlyDictionary<Uuid, StateTopic> topics) => this with
    {
        Initializing = Without(Initializing, topics),
        Initialized = Union(Initialized, topics),
    };

    /// <summary>Drops partitions whose initialization failed, so that it is retried.</summary>
    public StateTopics CancelInitialization(IReadOnlyDictionary<Uuid, StateTopic> topics) =>
        this with { Initializing = Without(Initializing, topics) };

    /// <summary>Removes all entries of deleted topics.</summary>
    public StateTopics RemoveTopics(IReadOnlyCollection<Uuid> topics) => this with
    {
        Initializing = Initializing.RemoveRange(topics),
        Initialized = Initialized.RemoveRange(topics),
        Deleting = Deleting.RemoveRange(topics),
    };

    private static ImmutableSortedDictionary<Uuid, StateTopic> Union(
        ImmutableSortedDictionary<Uuid, StateTopic> topics, IReadOnlyDictionary<Uuid, StateTopic> added)
    {
        foreach ((Uuid id, StateTopic topic) in added)
        {
            topics = topics.SetItem(id, topics.TryGetValue(id, out StateTopic? known)
                ? topic with { Partitions = known.Partitions.Union(topic.Partitions) }
                : topic);
        }

        return topics;
    }

    private static ImmutableSortedDictionary<Uuid, StateTopic> Without(
        ImmutableSortedDictionary<Uuid, StateTopic> topics, IReadOnlyDictionary<Uuid, StateTopic> removed)
    {
        foreach ((Uuid id, StateTopic topic) in removed)
        {
            if (topics.TryGetValue(id, out StateTopic? known))
            {
                ImmutableSortedSet<int> left = known.Partitions.Except(topic.Partitions);
                topics = left.IsEmpty ? topics.Remove(id) : topics.SetItem(id, known with { Partitions = left });
            }
        }

        return topics;
    }
}
