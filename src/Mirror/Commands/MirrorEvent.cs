using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;

namespace KRaftSharp.Mirror.Commands;

/// <summary>Words a command that has changed a mirror.</summary>
internal static class MirrorEvent
{
    /// <summary>Returns null if the command has changed nothing. The event only counts the topics, because a reader
    /// may not be allowed to see all their names.</summary>
    public static NodeEvent? Of(MirrorCommand command, MirrorResult result)
    {
        if (result.ChangeMadeBy(command) is not { } change)
        {
            return null;
        }

        string topics = EventText.Count(change.Topics.Count, "topic");
        string what = command.Action switch
        {
            MirrorAction.Create => $"created for {topics}",
            MirrorAction.Promote => $"promoted {topics}",
            MirrorAction.Failover => $"failed over {topics}",
            MirrorAction.Delete => "deleted",
            _ => "altered",
        };
        string rest = result.Error == ErrorCode.None ? "" : $", but ended with {ErrorCodes.KafkaName(result.Error)}";
        return new NodeEvent(EventKinds.Change, $"mirror {change.Mirror}", what + rest) { NeedsCluster = true };
    }
}
