using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>Remembers which topic, by its id, the positions of a group member belong to. Immutable.</summary>
/// <remarks>Suppose that a member is at offset 300 when its topic is deleted and created again. By the name alone, it
/// would go on at 300, and commit that offset. The group would then never read the first 300 new records.</remarks>
internal sealed class TopicIdentities(string? clusterId, Dictionary<string, Uuid> ids)
{
    public static readonly TopicIdentities None = new(null, []);

    /// <summary>Returns the id of a topic, or zero if it is unknown.</summary>
    public Uuid IdOf(string topic) => ids.GetValueOrDefault(topic);

    /// <summary>True if the view has another topic under this name. A mirror has other ids too, but the same offsets,
    /// so a move to another cluster does not count.</summary>
    public bool IsRecreated(string topic, ClusterView view) => view.ClusterId == clusterId && !IdOf(topic).IsZero
        && view.Topics.GetValueOrDefault(topic) is { Id.IsZero: false } current && current.Id != IdOf(topic);

    /// <summary>Returns the ids of a view. An assigned topic keeps its id while it is missing.</summary>
    public TopicIdentities Update(ClusterView view, IEnumerable<TopicPartition> assigned)
    {
        var next = view.Topics.Values.Where(topic => !topic.Id.IsZero).ToDictionary(it => it.Name, it => it.Id);
        foreach (TopicPartition partition in view.ClusterId == clusterId ? assigned : [])
        {
            next.TryAdd(partition.Topic, IdOf(partition.Topic));
        }

        return new(view.ClusterId, next);
    }
}
