using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Node;

/// <summary>Knows the active controller, also while this node's own quorum replica waits for its disk. Thread-safe.
/// </summary>
/// <remarks>A quorum replica whose disk hangs misses elections. The broker would keep sending its heartbeats to the
/// former controller and be fenced, although the disks of its partitions work. So other nodes' pulses and write checks
/// also name the active controller, and the report with the higher epoch counts.</remarks>
internal sealed class ControllerLocator(IQuorum quorum)
{
    private readonly Lock _lock = new();
    private LeaderAndEpoch _reported;

    /// <summary>The endpoint of the active controller, or null if it is unknown.</summary>
    public PeerEndpoint? Endpoint => Newer() is { } id && quorum.Voters.TryGet(id, out Voter? voter)
        ? voter.Value.Endpoint
        : quorum.LeaderEndpoint;

    /// <summary>Takes the leader that another node knows. Returns true if this is news.</summary>
    public bool Report(LeaderAndEpoch leader)
    {
        lock (_lock)
        {
            if (leader.LeaderId is null || leader.Epoch <= _reported.Epoch)
            {
                return false;
            }

            _reported = leader;
        }

        return Newer() is not null;
    }

    private int? Newer()
    {
        lock (_lock)
        {
            return _reported.Epoch > quorum.Leader.Epoch ? _reported.LeaderId : null;
        }
    }
}
