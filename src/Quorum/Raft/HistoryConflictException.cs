namespace KRaftSharp.Quorum.Raft;

/// <summary>A node must stop or cannot start, because it would mix two histories of the metadata, or begin a second
/// one. The message has the cause and the remedy.</summary>
public sealed class HistoryConflictException : Exception
{
    internal const string Command = "'kraftsharp storage leave-history'";
    internal const string Guide = "See \"Split brain\" in docs/troubleshoot/emergencies.md.";

    public HistoryConflictException(string message)
        : base(message)
    {
    }

    internal static HistoryConflictException Forked(int leaderId, long committed) => new(
        $"The metadata has two histories: this node has committed records before offset {committed} that the leader, "
        + $"node {leaderId}, lacks. The voters have continued from older or empty disks. Nothing was deleted. To keep "
        + $"the metadata of this node, stop the other controllers, and run {Command} on each. To give it up, run that "
        + $"command here. {Guide}");
}
