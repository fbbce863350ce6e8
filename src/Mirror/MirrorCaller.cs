using KRaftSharp.Broker.Events;
using KRaftSharp.Mirror.Commands;

namespace KRaftSharp.Mirror;

/// <summary>The sender of a command.</summary>
/// <param name="Author">The author of its events, if it is known.</param>
/// <param name="MayDescribe">True for a topic on which the sender has DESCRIBE.</param>
internal sealed record MirrorCaller(Actor? Author, Func<string, bool> MayDescribe)
{
    /// <summary>Omits the topics that are hidden from the sender, and with them the warnings, which may name one.
    /// </summary>
    public MirrorStatus ViewOf(MirrorStatus mirror)
    {
        List<TopicStatus> visible = mirror.Topics.FindAll(topic => MayDescribe(topic.Topic));
        return visible.Count == mirror.Topics.Count
            ? mirror
            : mirror with { Topics = visible, Warnings = ["Topics on which you lack DESCRIBE are not shown"] };
    }
}
