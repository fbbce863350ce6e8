namespace KRaftSharp.Quorum.Raft.Roles;

/// <summary>Counts the votes of one election or pre-vote. A voter's own vote counts from the start.</summary>
/// <remarks>
/// <para>Raft's majority is safe only if no voter forgets. Say nodes 1 and 2 have committed a record that node 3 lacks.
/// Node 1 dies, and node 2 returns with an empty disk. Nodes 2 and 3 are now a majority, and if they elected node 3,
/// the record would be lost. So the vote of a voter with <see cref="Amnesia"/> is a conditional
/// <see cref="Ballot"/>.</para>
/// <para>A candidate wins in one of three ways: with a majority of voters without amnesia; with the consent of all
/// voters, which shows that no disk has a better log; or, in a new cluster, with a majority of empty logs while all
/// other voters are unreachable or agree. See docs/internals/amnesia.md.</para>
/// </remarks>
internal sealed class ElectionTally
{
    private readonly VoterSet _voters;
    private readonly bool _lacksRecords;
    private readonly SortedDictionary<int, Ballot> _ballots = [];
    private readonly SortedSet<int> _unreachable = [];

    /// <param name="lacksRecords">True if the candidate knows that its log is incomplete.</param>
    public ElectionTally(VoterSet voters, ReplicaKey self, Ballot own, bool lacksRecords)
    {
        _voters = voters;
        _lacksRecords = lacksRecords;
        if (voters.IsVoter(self))
        {
            _ballots.Add(self.Id, own);
        }
    }

    public IEnumerable<int> Granted =>
        _ballots.Where(cast => cast.Value is not (Ballot.Rejected or Ballot.Invalid)).Select(cast => cast.Key);

    public bool IsWon => Count(Ballot.Granted) >= _voters.Majority || (Pending == 0 && CanWin);

    /// <summary>True if too many voters have rejected the candidate or are unreachable.</summary>
    public bool IsLost => !CanWin;

    private int Pending => _voters.Count - _ballots.Count - _unreachable.Count;

    // Assumes that the pending voters grant their votes.
    private bool CanWin => Count(Ballot.Granted) + Pending >= _voters.Majority || CanBeUnanimous || CanFound;

    // If all voters agree, none has a better log. A candidate that knows that it has lost records also needs one voter
    // without amnesia, because only an operator may decide to continue from damaged logs alone.
    private bool CanBeUnanimous =>
        Granted.Count() + Pending == _voters.Count && (!_lacksRecords || Count(Ballot.Granted) + Pending > 0);

    // A new cluster must start with a majority of its voters. One voter that knows of records shows that it is not new.
    private bool CanFound =>
        Count(Ballot.Rejected) + Count(Ballot.IfUnanimous) == 0 && Granted.Count() + Pending >= _voters.Majority;

    /// <summary>True if so many voters have amnesia that a committed record can be lost on all of them.</summary>
    /// <param name="majorityOf">The voters that have committed the records. A voter that was added since had no records
    /// to lose.</param>
    public bool HasAmnesia(VoterSet majorityOf) => _voters.Count > 1
        && _ballots.Count(cast => cast.Value == Ballot.IfUnanimous && majorityOf.Contains(cast.Key))
            >= majorityOf.Majority;

    public bool IsOpen(int voterId) => !_ballots.ContainsKey(voterId);

    /// <summary>Records a vote. Only the first response of each voter counts.</summary>
    public void Record(int voterId, Ballot ballot)
    {
        if (_voters.Contains(voterId) && _ballots.TryAdd(voterId, ballot))
        {
            _unreachable.Remove(voterId);
        }
    }

    /// <summary>Records that a voter refused the connection.</summary>
    public void RecordUnreachable(int voterId)
    {
        if (_voters.Contains(voterId) && IsOpen(voterId))
        {
            _unreachable.Add(voterId);
        }
    }

    /// <summary>Counts the voters that have not responded as unreachable.</summary>
    public void Close() => _unreachable.UnionWith(_voters.All.Select(voter => voter.Id).Where(IsOpen));

    private int Count(Ballot kind) => _ballots.Values.Count(ballot => ballot == kind);
}
