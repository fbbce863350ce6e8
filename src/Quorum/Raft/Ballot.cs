namespace KRaftSharp.Quorum.Raft;

/// <summary>A voter's answer to a candidate.</summary>
internal enum Ballot
{
    Rejected,

    Granted,

    /// <summary>Granted by a voter that has never seen a record, to a candidate with an empty log. Either the cluster
    /// is new, or both have new disks.</summary>
    IfClusterIsNew,

    /// <summary>Granted by a voter with <see cref="Amnesia"/>. It may have lost records that the candidate lacks, and
    /// any other voter may have the remaining copy.</summary>
    IfUnanimous,

    /// <summary>An error, which says nothing about the voter's log.</summary>
    Invalid,
}
