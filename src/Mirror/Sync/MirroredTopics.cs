using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The relation of this cluster's topics to one mirror, in one image.</summary>
internal sealed class MirroredTopics(MetadataImage image, string mirror)
{
    private readonly CopyOwner _owner = new(mirror);

    /// <summary>The mirror's topics by name.</summary>
    public IEnumerable<(string Name, CopiedTopic State)> Own =>
        from state in image.Mirrors.Topics.Values
        where state.Owner == _owner && image.Topics.ById.ContainsKey(state.TopicId)
        select (image.Topics.ById[state.TopicId].Name, state);

    /// <summary>Returns the users' topics that do not follow the mirror's source.</summary>
    public HashSet<string> Others() =>
    [
        .. image.Topics.ByName.Keys.Where(new TopicPattern(null).Matches)
            .Where(name => Find(name) is not { IsFollowing: true }),
    ];

    /// <summary>Returns null for a topic that does not exist or is not the mirror's.</summary>
    public CopiedTopic? Find(string name) => image.Topics.ByName.TryGetValue(name, out Uuid id)
        && image.Mirrors.Topics.GetValueOrDefault(id) is { } state && state.Owner == _owner
            ? state
            : null;

    /// <summary>True if a topic here is the copy of this topic of the source, and still follows it.</summary>
    public bool Follows(string name, Uuid sourceId) => Find(name) is { IsFollowing: true } state
        && !ForeignLog.IsOtherTopic(state.SourceTopicId, sourceId);

    /// <summary>Returns the name of a topic that is not the mirror's and stands in the way of this name, or null.
    /// </summary>
    public string? FindForeign(string name) => image.Topics.ByName.ContainsKey(name) switch
    {
        true => Find(name) is null ? name : null,
        false => image.Topics.CollidesWith(name),
    };
}
