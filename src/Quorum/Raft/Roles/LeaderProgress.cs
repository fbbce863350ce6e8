using System.Collections.Immutable;

namespace KRaftSharp.Quorum.Raft.Roles;

/// <summary>Tracks replica progress on the leader, for the high watermark and the check-quorum deadline.</summary>
internal sealed class LeaderProgress
{
    /// <summary>The time after which an inactive observer is dropped.</summary>
    private const int ObserverSessionMs = 300_000;

    private const int MaxObservers = 10_000;

    private VoterSet _voters;
    private readonly ReplicaKey _self;
    private readonly SortedDictionary<int, RaftReplicaProgress> _others = [];
    private readonly long _checkQuorumMs;
    private volatile ImmutableSortedDictionary<ReplicaKey, RaftReplicaProgress> _observers =
        ImmutableSortedDictionary<ReplicaKey, RaftReplicaProgress>.Empty;

    public LeaderProgress(VoterSet voters, ReplicaKey self, long epochStartOffset, long nowMs, int fetchTimeoutMs)
    {
        _voters = voters;
        _self = self;
        EpochStartOffset = epochStartOffset;
        _checkQuorumMs = fetchTimeoutMs + (fetchTimeoutMs / 2);
        StartedMs = nowMs;
        ChangeVoters(voters);
    }

    public long StartedMs { get; }

    /// <summary>The offset of the control batch that starts this leader's epoch.</summary>
    public long EpochStartOffset { get; }

    /// <summary>The voters other than this replica, by id.</summary>
    public IReadOnlyDictionary<int, RaftReplicaProgress> OtherVoters => _others;

    public IReadOnlyDictionary<ReplicaKey, RaftReplicaProgress> Observers => _observers;

    /// <summary>The details that static voters have reported in this epoch.</summary>
    public Dictionary<int, Voter> Described { get; } = [];

    private bool LeaderVotes => _voters.IsVoter(_self);

    /// <summary>Returns the voter set with the reported details, including the leader's own.</summary>
    public VoterSet DescribedVoters(Voter? own) => new(_voters.All.Select(voter =>
        own is { } self && self.Id == voter.Id ? self : Described.GetValueOrDefault(voter.Id, voter)));

    /// <summary>Applies a new voter set and keeps the progress of known replicas.</summary>
    public void ChangeVoters(VoterSet voters)
    {
        _voters = voters;
        foreach ((int id, RaftReplicaProgress progress) in _others.ToArray())
        {
            if (!voters.TryGet(id, out Voter? voter) || !voter.Value.IsFor(progress.Key))
            {
                _others.Remove(id);
                _observers = _observers.SetItem(progress.Key, progress);
            }
        }

        foreach (Voter voter in voters.All)
        {
            if (!voter.IsFor(_self) && !_others.ContainsKey(voter.Id))
            {
                _others.Add(voter.Id, _observers.GetValueOrDefault(voter.Key) ?? new RaftReplicaProgress(voter.Key));
                _observers = _observers.Remove(voter.Key);
            }
        }
    }

    /// <summary>Returns a replica's progress, or null if it is anonymous or cannot be tracked. A replica with a voter's
    /// id and another directory has a different log, so it is an observer.</summary>
    public RaftReplicaProgress? Find(ReplicaKey key, long nowMs)
    {
        if (_others.TryGetValue(key.Id, out RaftReplicaProgress? found) && _voters.IsVoter(key))
        {
            return found;
        }

        if (_observers.TryGetValue(key, out found))
        {
            return found;
        }

        if (key.Id < 0 || key == _self || (key.Id == _self.Id && LeaderVotes))
        {
            return null;
        }

        if (_observers.Count >= MaxObservers)
        {
            ExpireObservers(nowMs);
        }

        if (_observers.Count < MaxObservers)
        {
            _observers = _observers.Add(key, new RaftReplicaProgress(key));
        }

        return _observers.GetValueOrDefault(key);
    }

    /// <summary>Returns the time of the last request of an observer with this id, or null. Any thread.</summary>
    public long? LastObservedMs(int nodeId) =>
        _observers.Where(one => one.Key.Id == nodeId).Max(one => (long?)one.Value.LastContactMs);

    /// <summary>Returns the highest offset that is durable on a majority, or -1 if it is not in this epoch
    /// yet.</summary>
    /// <remarks>With an even count, a majority is more than half: three of four. Records of earlier epochs commit only
    /// together with a record of this epoch (Raft, section 5.4.2).</remarks>
    /// <param name="ownDurableEnd">The flushed end offset of the leader's log.</param>
    public long MajorityOffset(long ownDurableEnd)
    {
        Span<long> ends = stackalloc long[_voters.Count];
        int at = 0;
        foreach (Voter voter in _voters.All)
        {
            ends[at++] = voter.IsFor(_self) ? ownDurableEnd : _others[voter.Id].EndOffset;
        }

        ends.Sort();
        long held = ends[ends.Length - _voters.Majority];
        return held > EpochStartOffset ? held : -1;
    }

    /// <summary>Returns the time at which the leader resigns unless a majority fetches. A sole voter never
    /// resigns.</summary>
    public long CheckQuorumDeadlineMs()
    {
        int needed = _voters.Majority - (LeaderVotes ? 1 : 0);
        if (needed == 0)
        {
            return long.MaxValue;
        }

        Span<long> contacts = stackalloc long[_others.Count];
        int at = 0;
        foreach (RaftReplicaProgress voter in _others.Values)
        {
            contacts[at++] = Math.Max(voter.LastContactMs, StartedMs);
        }

        contacts.Sort();
        return contacts[^needed] + _checkQuorumMs;
    }

    /// <summary>Tests if a present or future voter is this replica, or has sent a fetch after a time.</summary>
    public bool HasRunSince(Voter voter, long sinceMs) => voter.IsFor(_self)
        || (_others.GetValueOrDefault(voter.Id) ?? _observers.GetValueOrDefault(voter.Key))?.LastContactMs > sinceMs;

    /// <summary>The other voters, those with the longest logs first.</summary>
    public IReadOnlyList<ReplicaKey> Successors() =>
        [.. _others.Values.OrderByDescending(voter => voter.EndOffset).ThenBy(voter => voter.Key.Id)
            .Select(voter => voter.Key)];

    public void ExpireObservers(long nowMs)
    {
        foreach (ReplicaKey key in _observers.Where(entry => entry.Value.LastContactMs + ObserverSessionMs < nowMs)
            .Select(entry => entry.Key).ToArray())
        {
            _observers = _observers.Remove(key);
        }
    }
}
