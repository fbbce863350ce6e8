using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Core;

/// <summary>Calls a voter at its new address before the leader stores it. A wrong address in the log would cut the
/// voter off at the next election. A call does not hold up other changes, such as the removal of that voter.</summary>
/// <param name="store">Appends the voter at the given time, unless the result is an error.</param>
internal sealed class VoterMoves(
    RaftOptions options, RaftLogState log, RaftOutbox outbox, PeerTable peers, int epoch,
    Func<long, Voter, ErrorCode> store)
{
    private readonly SortedDictionary<long, (int Id, Action<long, ErrorCode> Done)> _calls = [];
    private readonly Dictionary<int, PeerEndpoint> _reported = [];
    private long _nextOwnMs = long.MinValue;

    public void Move(Voter voter, Action<ErrorCode> completion)
    {
        if (IsCalling(voter.Id))
        {
            completion(ErrorCode.RequestTimedOut);
            return;
        }

        Call(voter, (nowMs, error) =>
        {
            if (error == ErrorCode.RequestTimedOut && _reported.GetValueOrDefault(voter.Id) != voter.Endpoint)
            {
                _reported[voter.Id] = voter.Endpoint;
                outbox.Add(new RaftEffect.AddressUnreachable(voter.Endpoint));
            }

            completion(error == ErrorCode.None ? store(nowMs, voter) : error);
        });
    }

    /// <summary>Tests and stores the leader's own new address, if the log still lists another. The leader also calls
    /// its old address, and names that one to other nodes for as long as it responds.</summary>
    public void PollOwn(long nowMs)
    {
        if (nowMs < _nextOwnMs || log.KRaftVersion == 0 || options.OwnVoter is not { } own
            || !log.Voters.TryGet(own.Id, out Voter? known) || known.Value.Endpoint == own.Endpoint
            || IsCalling(own.Id))
        {
            return;
        }

        _nextOwnMs = nowMs + options.FetchTimeoutMs;
        Move(own, _ => { });
        Call(known.Value, (_, error) => peers.IsAtListedEndpoint = error == ErrorCode.None);
    }

    /// <summary>Completes the test of an address. Returns false if the request was no such test.</summary>
    public bool OnResult(long nowMs, long requestId, bool hasReached)
    {
        if (!_calls.Remove(requestId, out var call))
        {
            return false;
        }

        call.Done(nowMs, hasReached ? ErrorCode.None : ErrorCode.RequestTimedOut);
        return true;
    }

    public void Close()
    {
        foreach ((_, Action<long, ErrorCode> done) in _calls.Values)
        {
            done(0, ErrorCode.NotLeaderOrFollower);
        }

        _calls.Clear();
    }

    private bool IsCalling(int id) => _calls.Values.Any(call => call.Id == id);

    // The test is a BeginQuorumEpoch request. It names the voter, so another node at that address rejects it.
    private void Call(Voter voter, Action<long, ErrorCode> done) => _calls.Add(
        peers.Send(voter.Id, voter.Endpoint, new RaftRequest.BeginEpoch(options.NodeId, epoch, voter.Key)),
        (voter.Id, done));
}
