using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Core;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>The durable and the volatile state of one node.</summary>
internal sealed class ModelNode(int id, VoterHistory first, List<VoterSet> sets)
{
    public static readonly ElectionState NoState = new(0, null, null) { Amnesia = Amnesia.NoState };

    public int Id => id;

    public ModelLog Log { get; } = new(first, sets);

    /// <summary>The log directory id, which changes after a disk loss.</summary>
    public Uuid Directory { get; set; } = new(77, id);

    public ReplicaKey Key => new(id, Directory);

    /// <summary>The content of the quorum-state file.</summary>
    public ElectionState Disk { get; set; } = NoState;

    /// <summary>Null while the process is down.</summary>
    public RaftReplica? Replica { get; set; }

    /// <summary>A description for failure messages.</summary>
    public string State => Replica is null
        ? $"{Key} is down"
        : $"{Key} {Replica.Role}, {Replica.Election}, log to {Log.EndOffset}, committed {HighWatermark}, voters "
            + $"{string.Join(",", Replica.Voters.All.Select(voter => voter.Key))} at {Log.Voters.Offset}";

    /// <summary>The start count, which identifies events of an earlier incarnation.</summary>
    public int Life { get; set; }

    /// <summary>True if an operator has asked for its removal, after which it need not join again.</summary>
    public bool WasRemoved { get; set; }

    public int LastEpoch { get; set; }

    public long HighWatermark { get; set; }

    /// <summary>The completion time of the last quorum-state write. These writes are sequential.</summary>
    public long VoteDueMs { get; set; }

    public bool IsFlushing { get; set; }

    public long WakeOrder { get; set; }

    public long PausedUntilMs { get; set; }
}
