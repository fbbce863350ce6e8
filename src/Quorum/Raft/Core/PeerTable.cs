using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Raft.Roles;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>The peers of a replica (voters, leader, bootstrap servers): endpoints and requests in flight.</summary>
/// <remarks>
/// <para>A replica has at most one request of each kind in flight to each peer. A <see cref="PeerSlot"/> holds that
/// request's id and the backoff. A change of the role resets all slots, so the new role never takes a late response for
/// an answer to its own request.</para>
/// <para>A dynamic voter can have two addresses: the listed address in the metadata log, and the address that it
/// advertises after a move. Either can be wrong, so a request to such a voter is a trial, and after a failed trial the
/// next request takes the other address. See docs/internals/histories.md.</para>
/// </remarks>
internal sealed class PeerTable(RaftOptions options, RaftLogState log, RaftOutbox outbox)
{
    private readonly HashSet<int> _responded = [];
    private readonly HashSet<int> _announced = [];
    private readonly Dictionary<int, long> _heardAtMs = [];
    private readonly Dictionary<int, (PeerEndpoint From, PeerEndpoint To)> _moved = [];

    // The address of each request in flight to a voter with two addresses, by request id. A change of the role resets
    // the slots but not these entries, because the request's timeout can come after that change.
    private readonly Dictionary<long, PeerEndpoint> _trials = [];
    private readonly Dictionary<int, PeerEndpoint> _failed = [];
    private PeerEndpoint? _leaderEndpoint;
    private long _lastRequestId;

    /// <summary>Slots for Vote, BeginQuorumEpoch and EndQuorumEpoch, by voter id.</summary>
    public SortedDictionary<int, PeerSlot> Control { get; } = [];

    /// <summary>Slots for Fetch and FetchSnapshot, by peer id.</summary>
    public SortedDictionary<int, PeerSlot> Fetch { get; } = [];

    public PeerSlot VoterChange { get; } = new();

    /// <summary>The nodes that are known to run, because their heartbeats (pulses) still arrive.</summary>
    public IReadOnlyCollection<int> Running { get; set; } = [];

    /// <summary>The voters that have reported amnesia or another directory since the last working leader.</summary>
    public HashSet<int> Forgetful { get; } = [];

    /// <summary>True if this node has reached itself at the address that the metadata log lists for it, although it
    /// advertises another address.</summary>
    public bool IsAtListedEndpoint { get; set; }

    public PeerEndpoint? OwnEndpoint => log.KRaftVersion == 0 || IsAtListedEndpoint
        ? Listed(options.NodeId) ?? options.OwnVoter?.Endpoint
        : options.OwnVoter?.Endpoint ?? Listed(options.NodeId);

    public bool IsReachable(int id, PeerEndpoint? endpoint) =>
        id >= 0 && id != options.NodeId && (endpoint is not null || log.Voters.Contains(id));

    public void OnResponded(int id) => _responded.Add(id);

    public void OnHeard(long nowMs, int id)
    {
        if (log.Voters.Contains(id))
        {
            _heardAtMs[id] = nowMs;
        }
    }

    public void SetForgetful(int id, bool isForgetful) => _ = isForgetful ? Forgetful.Add(id) : Forgetful.Remove(id);

    /// <summary>Lists the voters from which neither a vote request nor a response has arrived within two fetch
    /// timeouts.</summary>
    public IEnumerable<int> Unheard(long nowMs) => Control.Keys.Where(
        id => !_heardAtMs.TryGetValue(id, out long atMs) || nowMs - atMs > 2L * options.FetchTimeoutMs);

    public void OnAnnounced(int leaderId) => _announced.Add(leaderId);

    /// <summary>Tests if a refused connection shows that a leader has died. It does not while the leader's heartbeats
    /// arrive. Nor does it if the leader has announced its epoch but has never responded to this replica, because the
    /// address may simply be wrong.</summary>
    /// <remarks>A leader that is known only from the quorum-state file may have died long ago.</remarks>
    public bool IsDeadIfRefusing(int leaderId) =>
        !Running.Contains(leaderId) && (_responded.Contains(leaderId) || !_announced.Contains(leaderId));

    public void SetLeaderEndpoint(PeerEndpoint endpoint) => _leaderEndpoint = endpoint;

    /// <summary>Notes the address that a dynamic voter advertises, to use it until the metadata log has it. Only a
    /// leader can write an address to the log, and without these notes, voters that have all moved could never elect
    /// one.</summary>
    public void OnLocated(ReplicaKey node, PeerEndpoint endpoint)
    {
        if (log.Voters.TryGet(node.Id, out Voter? voter) && voter.Value.IsFor(node))
        {
            _moved[node.Id] = (voter.Value.Endpoint, endpoint);
        }
    }

    /// <summary>Ends a request. If it has not reached a voter with two addresses, the next takes the other one.
    /// </summary>
    /// <returns>True if the advertised address has failed, and the one in the log is still to be tried.</returns>
    public bool EndTrial(long requestId, Func<int, bool> hasReached)
    {
        if (!_trials.Remove(requestId, out PeerEndpoint tried) || hasReached(tried.NodeId))
        {
            return false;
        }

        _failed[tried.NodeId] = tried;
        return tried != Listed(tried.NodeId);
    }

    // A dynamic voter's advertised address is newer than the address in the log, so it is used unless it has just
    // failed. For a static voter, the configured address comes first.
    public PeerEndpoint? EndpointOf(int id)
    {
        if (id <= RaftOptions.FirstBootstrapId)
        {
            return options.BootstrapServers[RaftOptions.FirstBootstrapId - id];
        }

        PeerEndpoint? advertised = Advertised(id);
        bool hasFailed = _failed.TryGetValue(id, out PeerEndpoint failed) && failed == advertised;
        return log.KRaftVersion > 0 && !hasFailed ? advertised ?? Listed(id) : Listed(id) ?? advertised;
    }

    public void Send(PeerSlot slot, int to, RaftRequest request)
    {
        if (EndpointOf(to) is { } endpoint)
        {
            Send(slot, to, endpoint, request);
            if (log.KRaftVersion > 0 && Listed(to) is { } listed && (Advertised(to) ?? listed) != listed)
            {
                _trials.Add(slot.RequestId, endpoint);
            }
        }
    }

    public void Send(PeerSlot slot, int to, PeerEndpoint endpoint, RaftRequest request) =>
        slot.Sent(Send(to, endpoint, request));

    /// <summary>Returns the id of the request.</summary>
    public long Send(int to, PeerEndpoint endpoint, RaftRequest request)
    {
        outbox.Send(new RaftEffect.Send(to, endpoint, ++_lastRequestId, request));
        return _lastRequestId;
    }

    /// <summary>Frees the slot of a request. The slot is null if the role changed since it was sent.</summary>
    public (int Peer, PeerSlot? Slot) Take(long requestId) =>
        Take(Control, requestId) ?? Take(Fetch, requestId) ?? (-1, null);

    public void ResetSlots()
    {
        foreach (PeerSlot slot in Control.Values.Concat(Fetch.Values).Append(VoterChange))
        {
            slot.Reset();
        }
    }

    /// <summary>Returns the earliest end of a backoff that lies in the future.</summary>
    public long NextRetryMs(long nowMs) => Math.Min(NextRetryMs(Control, nowMs), NextRetryMs(Fetch, nowMs));

    public void UpdateSlots(int? followedLeader)
    {
        SortedSet<int> voters = [.. log.Voters.All.Select(voter => voter.Id).Where(id => id != options.NodeId)];
        Keep(Control, voters);
        SortedSet<int> sources = [.. voters];
        if (followedLeader is { } leader)
        {
            sources.Add(leader);
        }

        sources.UnionWith(options.ServersBeside(log.Voters).Select(static server => server.Id));
        Keep(Fetch, sources);
    }

    private PeerEndpoint? Listed(int id) => log.Voters.TryGet(id, out Voter? voter) ? voter.Value.Endpoint : null;

    private PeerEndpoint? Advertised(int id) =>
        MovedTo(id, Listed(id)) ?? (_leaderEndpoint?.NodeId == id ? _leaderEndpoint : null);

    // Returns the address that OnLocated has noted for a voter, unless the log has a newer one. A voter record that was
    // written after this process joined the quorum can name a later move. An older record, which this replica only
    // reads while it catches up, cannot.
    private PeerEndpoint? MovedTo(int id, PeerEndpoint? listed) =>
        _moved.TryGetValue(id, out var move) && (move.From == listed || !(log.View.Voters.Offset >= log.JoinedAtOffset))
            ? move.To
            : null;

    private static (int, PeerSlot?)? Take(SortedDictionary<int, PeerSlot> slots, long requestId)
    {
        foreach ((int peer, PeerSlot slot) in slots)
        {
            if (slot.Take(requestId))
            {
                return (peer, slot);
            }
        }

        return null;
    }

    private static long NextRetryMs(SortedDictionary<int, PeerSlot> slots, long nowMs)
    {
        long next = long.MaxValue;
        foreach (PeerSlot slot in slots.Values)
        {
            next = slot.IsIdle && slot.NotBeforeMs > nowMs ? Math.Min(next, slot.NotBeforeMs) : next;
        }

        return next;
    }

    private static void Keep(SortedDictionary<int, PeerSlot> slots, SortedSet<int> ids)
    {
        foreach (int gone in slots.Keys.Where(id => !ids.Contains(id)).ToArray())
        {
            slots.Remove(gone);
        }

        foreach (int id in ids)
        {
            if (!slots.ContainsKey(id))
            {
                slots.Add(id, new PeerSlot());
            }
        }
    }
}
