namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>One voter of a Raft engine, with sockets on loopback and a log on disk.</summary>
/// <remarks>A record is a name that is padded to about 200 bytes. The replicated state is the set of all names.
/// </remarks>
internal interface IVoter : IAsyncDisposable
{
    const string Own = "KRaftSharp";
    const string DotNext = "DotNext";

    /// <summary>The name of a record that asks for a snapshot. Only DotNext takes one, because KRaft would keep its
    /// log after a snapshot anyway, until the retention removes it.</summary>
    const string SnapshotRequest = "snapshot";

    bool IsLeader { get; }

    /// <param name="ports">The port of each voter. A voter's id is its index here.</param>
    static IVoter Create(string engine, int id, int[] ports, string directory) =>
        engine == DotNext ? new DotNextVoter(id, ports, directory) : new OwnVoter(id, ports, directory);

    /// <summary>Opens the log, and joins the other voters.</summary>
    Task StartAsync();

    /// <summary>Appends a record on the leader, and completes when the engine acknowledges it as committed.</summary>
    Task CommitAsync(string name);

    /// <summary>Returns true if this voter has applied a committed record with this name.</summary>
    bool HasApplied(string name);
}
