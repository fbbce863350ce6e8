namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>Writes <c>quorum-state</c> while a replica runs.</summary>
/// <remarks>After a change of the static voters, the file keeps the former ones until a leader with the new ones has
/// committed. Otherwise two restarts could make a change that one may not; see <see cref="StaticVoterChange"/>.
/// </remarks>
internal sealed class StoredElection(QuorumStateFile file, RaftOptions options)
{
    private VoterSet? _former = options.FormerVoters;

    public ElectionState State { get; private set; } = file.Read();

    /// <summary>The static voters of the last leader that has served a fetch, if it has named them.</summary>
    public VoterSet? LeaderVoters { get; set; }

    public void Write(ElectionState state, short kraftVersion)
    {
        file.Write(state, _former ?? options.Voters, kraftVersion);
        State = state;
    }

    public void OnCommitted(bool isLeader, short kraftVersion)
    {
        if (_former is not null && (isLeader || LeaderVoters?.HasSameIds(options.Voters) != false))
        {
            _former = null;
            Write(State, kraftVersion);
        }
    }
}
