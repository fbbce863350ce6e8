using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.Commands;

/// <summary>Makes the entries of the node's event log for a command that has changed a mirror.</summary>
internal static class MirrorEvent
{
    /// <summary>Each topic that became writable has its own event. That of the mirror only counts them, because a
    /// reader may not be allowed to see all their names.</summary>
    public static IEnumerable<NodeEvent> Of(MirrorCommand command, MirrorResult result)
    {
        if (result.ChangeMadeBy(command) is not { } change)
        {
            yield break;
        }

        if (command.Action is MirrorAction.Promote or MirrorAction.Failover)
        {
            string verb = command.Action == MirrorAction.Promote ? "promoted" : "failed over";
            foreach (string topic in change.Topics)
            {
                yield return NodeEvent.OfTopic(EventKinds.Change, topic, $"{verb}, and opened for writes");
            }
        }

        string topics = EventText.Count(change.Topics.Count, "topic");
        string aborted = EventText.Count(change.Aborted.DistinctBy(one => one.ProducerId).Count(), "open transaction");
        string what = command.Action switch
        {
            MirrorAction.Create => $"created for {topics}",
            MirrorAction.Promote => $"promoted {topics}",
            MirrorAction.Failover => $"failed over {topics} with {aborted}",
            MirrorAction.Delete => "deleted",
            _ => "altered",
        };
        string rest = result.Error == ErrorCode.None ? "" : $", but ended with {ErrorCodes.KafkaName(result.Error)}";
        yield return new NodeEvent(EventKinds.Change, $"mirror {change.Mirror}", what + rest) { NeedsCluster = true };
    }
}
