using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror;

/// <summary>Builds the status of a mirror from the reports of its partition leaders and from its
/// <c>MirrorNotes</c>.</summary>
internal static class MirrorStatuses
{
    public static async Task<MirrorStatus> OfAsync(KafkaNode node, MirrorDefinition mirror)
    {
        IReadOnlyList<MirroredTopicStatus> copies = await node.Mirrors().DescribeAsync(mirror.Name);
        MirrorNotes notes = new(node.Image.Mirrors, mirror.Name);
        SortedDictionary<string, TopicStatus> topics = new(StringComparer.Ordinal);
        Dictionary<string, string> blocked = notes.Of(MirrorNotes.Blocked);
        Dictionary<string, string> configs = notes.Of(MirrorNotes.Configs);
        Dictionary<string, string> left = notes.Of(MirrorNotes.Left);
        foreach ((string name, string reason) in notes.Of(MirrorNotes.Foreign).Concat(blocked))
        {
            string text = notes.HasEnded ? "The mirror has ended without a copy of this topic" : reason;
            topics[name] = new TopicStatus(name, TopicStates.Stopped, TopicStatus.UnknownLag, 0, text);
        }

        foreach (MirroredTopicStatus copy in copies)
        {
            string name = copy.Topic;
            string?[] reasons = copy.State == MirrorState.Writable
                ? [copy.Lack, left.GetValueOrDefault($"{node.Image.Topics.ByName.GetValueOrDefault(name)}")]
                : [copy.Reason, copy.Lack, blocked.GetValueOrDefault(name), configs.GetValueOrDefault(name)];
            string reason = string.Join(". ", reasons.OfType<string>().Select(one => one.TrimEnd('.')));
            bool isAsking =
                copy is { State: MirrorState.Unreachable } or { State: MirrorState.Mirroring, IsLagKnown: true };
            long lag = copy.IsLagKnown ? copy.Lag : TopicStatus.UnknownLag;
            topics[name] = new TopicStatus(
                name, NameOf(copy.State), lag, copy.Lost, reason.Length > 0 ? reason : null, copy.LagAgeMs,
                copy.Copied, isAsking ? copy.SilentMs : null);
        }

        MirrorFindings findings = new(node.Image, mirror.Name);
        return new MirrorStatus(
            mirror.Name, mirror.Servers, mirror.SourceClusterId, mirror.TopicPattern, mirror.CopiesAcls,
            [.. topics.Values], notes.HasEnded ? [] : [.. notes.Of(MirrorNotes.Warning).Values, .. findings.Open()],
            findings.Errors().Count, mirror.Id.ToString());
    }

    public static string NameOf(MirrorState state) => state switch
    {
        MirrorState.Mirroring => TopicStates.Mirroring,
        MirrorState.Unreachable => TopicStates.Unreachable,
        MirrorState.Stopped => TopicStates.Stopped,
        _ => TopicStates.Writable,
    };
}
