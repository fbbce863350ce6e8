using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>Translates a member's assignment from topic ids to topic names. The coordinator sends only ids (KIP-848),
/// and the application needs names, so the assignment waits here until the metadata has them all.</summary>
/// <param name="backoffMs">Returns the backoff for a number of failed lookups.</param>
internal sealed class AssignmentNameResolver(Func<int, long> backoffMs)
{
    private readonly Dictionary<Uuid, string> _names = [];
    private IReadOnlyList<(Uuid Topic, int Partition)>? _target;
    private long _resolveAtMs;
    private int _failures;

    /// <summary>The ids of the resolved topics, by name.</summary>
    public Dictionary<string, Uuid> Ids
    {
        get
        {
            Dictionary<string, Uuid> ids = [];
            foreach ((Uuid id, string name) in _names)
            {
                ids[name] = id;
            }

            return ids;
        }
    }

    public void SetTarget(IEnumerable<(Uuid Topic, int Partition)> target)
    {
        _target = [.. target.Distinct()];
        _resolveAtMs = 0;
    }

    public void Forget() => _target = null;

    /// <summary>Returns the assignment once, as soon as all names are resolved; otherwise null.</summary>
    public IReadOnlyList<TopicPartition>? TakeResolved()
    {
        if (_target is null || !_target.All(entry => _names.ContainsKey(entry.Topic)))
        {
            return null;
        }

        TopicPartition[] named =
            [.. _target.Select(entry => new TopicPartition(_names[entry.Topic], entry.Partition))];
        _target = null;
        return named;
    }

    /// <summary>Returns a lookup for the unresolved ids, if one is due.</summary>
    public GroupAction.Resolve? Next(long nowMs, ref long nextMs)
    {
        Uuid[] unknown =
            [.. (_target ?? []).Select(entry => entry.Topic).Distinct().Where(id => !_names.ContainsKey(id))];
        if (unknown.Length > 0 && nowMs >= _resolveAtMs)
        {
            return new GroupAction.Resolve(unknown);
        }

        nextMs = unknown.Length > 0 ? Math.Min(nextMs, _resolveAtMs) : nextMs;
        return null;
    }

    /// <summary>Stores the names in the view. An incomplete lookup is retried after a backoff.</summary>
    public void OnResolved(ClusterView view, bool isComplete, long nowMs)
    {
        foreach (TopicView topic in view.Topics.Values.Where(topic => !topic.Id.IsZero))
        {
            _names[topic.Id] = topic.Name;
        }

        _failures = isComplete ? 0 : _failures + 1;
        _resolveAtMs = isComplete ? 0 : nowMs + backoffMs(_failures);
    }
}
