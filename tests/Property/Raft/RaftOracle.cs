using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Tests.Property.Raft;

/// <summary>Checks every step of every node. The first violation ends the run.</summary>
internal sealed class RaftOracle(IReadOnlyList<ModelNode> nodes)
{
    private readonly Dictionary<int, int> _leaders = [];
    private readonly List<ModelEntry> _committed = [];
    private readonly List<(ReplicaKey Key, IEnumerable<ModelEntry> Entries)> _lost = [];

    public int CommittedCount => _committed.Count;

    public void OnLeader(int nodeId, int epoch)
    {
        if (!_leaders.TryAdd(epoch, nodeId) && _leaders[epoch] != nodeId)
        {
            throw new RaftViolationException(
                $"at most one leader in an epoch: {_leaders[epoch]} and {nodeId} in {epoch}");
        }
    }

    public static void OnEpoch(ModelNode node)
    {
        int epoch = node.Replica!.Election.Epoch;
        if (epoch < node.Disk.Epoch || epoch < node.LastEpoch)
        {
            throw new RaftViolationException($"epoch never decreases: node {node.Id}, {node.LastEpoch} then {epoch}");
        }

        node.LastEpoch = epoch;
    }

    /// <summary>Checks that the epoch and the vote in a response are durable.</summary>
    public static void OnResponse(ModelNode node, RaftResponse response)
    {
        ElectionState election = node.Replica!.Election;
        bool isVoteDurable = response is not RaftResponse.Vote { Granted: true } || node.Disk.Epoch > election.Epoch
            || node.Disk.SameVote(election);
        if (response.Leader.Epoch > node.Disk.Epoch || !isVoteDurable)
        {
            throw new RaftViolationException(
                $"vote and epoch are on stable storage before the reply leaves: node {node.Id} says {response}, "
                + "its disk "
                + $"{node.Disk}");
        }
    }

    public void OnCommit(ModelNode node, long highWatermark)
    {
        if (highWatermark < node.HighWatermark)
        {
            throw new RaftViolationException($"high watermark never decreases: node {node.Id}, {highWatermark}");
        }

        node.HighWatermark = highWatermark;
        for (int i = 0; i < highWatermark; i++)
        {
            if (i == _committed.Count)
            {
                _committed.Add(node.Log.Entries[i]);
            }
            else if (node.Log.Entries[i] != _committed[i])
            {
                throw new RaftViolationException(
                    $"what is committed is never rewritten: node {node.Id} at {i} has {node.Log.Entries[i]}, "
                    + $"committed was {_committed[i]}");
            }
        }

        if (node.Replica!.Role == RaftRole.Leader)
        {
            CheckMajority(node, highWatermark);
        }
    }

    /// <summary>Allows at most one uncommitted voter change. A leader's first batch may repeat the current
    /// voters.</summary>
    public void OnVoters(ModelNode node)
    {
        // A new leader does not know the commit offset yet, so use the oracle's.
        if (node.Replica is not { Role: RaftRole.Leader } || !(node.Log.Voters.Offset >= _committed.Count))
        {
            return;
        }

        VoterSet? before = node.Log.Voters.At(_committed.Count).Voters;
        int changes = 0;
        for (int i = _committed.Count; i < node.Log.EndOffset; i++)
        {
            if (node.Log.Entries[i].Voters is { } voters)
            {
                changes += before is null || before.All.Select(voter => voter.Key).SequenceEqual(
                    voters.All.Select(voter => voter.Key)) ? 0 : 1;
                before = voters;
            }
        }

        if (changes > 1)
        {
            throw new RaftViolationException(
                $"at most one uncommitted voter change: node {node.Id} has {changes} above {_committed.Count}");
        }
    }

    /// <summary>Saves a voter's log at a disk loss, because it counted towards earlier commits.</summary>
    public void OnDiskLost(ModelNode node) =>
        _lost.Add((node.Key, [.. node.Log.Entries.Take((int)node.Log.DurableEnd)]));

    /// <summary>Checks that a majority of disks, including lost ones, hold all committed entries.</summary>
    private void CheckMajority(ModelNode leader, long highWatermark)
    {
        VoterSet voters = leader.Replica!.Voters;
        int holders = voters.All.Count(voter => Holds(voter, highWatermark));
        if (holders < voters.Majority)
        {
            throw new RaftViolationException(
                $"a majority of voters holds everything below the high watermark: {holders} of {voters} hold "
                + $"{highWatermark}");
        }
    }

    private bool Holds(Voter voter, long highWatermark)
    {
        ModelNode node = nodes[voter.Id];
        return _lost.Prepend((node.Key, Entries: node.Log.Entries.Take((int)node.Log.DurableEnd)))
            .Any(disk => voter.IsFor(disk.Key)
                && disk.Entries.Take((int)highWatermark).SequenceEqual(_committed.Take((int)highWatermark)));
    }
}
