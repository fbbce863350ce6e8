namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>Writes <c>quorum-state</c> while a replica runs.</summary>
/// <remarks>After an operator changes <c>controller.quorum.voters</c>, the file keeps the former voters until a record
/// is committed by a leader that has the new voters, or that has not named its voters. A start compares the configured
/// voters with the stored ones, and refuses an unsafe change (see <see cref="StaticVoterChange"/>). If the new voters
/// were stored at once, two quick restarts could split an unsafe change into two steps that both pass.</remarks>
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
