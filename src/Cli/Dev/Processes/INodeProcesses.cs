namespace KRaftSharp.Cli.Dev;

/// <summary>The running process of a node.</summary>
internal readonly record struct NodeProcess(int Pid, bool IsPaused);

/// <summary>Starts, finds and ends the processes of nodes on one kind of system.</summary>
internal interface INodeProcesses
{
    /// <summary>Starts a process that outlives this one and its terminal, and inherits none of its files. Its output
    /// is appended to the node's log output.</summary>
    /// <returns>The id of the process.</returns>
    int Start(NodeFiles node, string[] command);

    /// <summary>True if a process that was just started has not ended.</summary>
    bool IsAlive(int pid);

    /// <summary>Returns null if the node is down, also if the id in its pid file now belongs to another process.
    /// </summary>
    NodeProcess? Find(NodeFiles node);

    /// <summary>Does not wait, and ignores a process that has ended.</summary>
    void Kill(NodeProcess process);

    void SetPaused(NodeProcess process, bool isPaused);
}
