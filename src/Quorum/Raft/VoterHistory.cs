using System.Collections.Immutable;

namespace KRaftSharp.Quorum.Raft;

/// <summary>The immutable history of voter sets and kraft.version levels in the log, by offset (KIP-853).</summary>
/// <remarks>A voter set takes effect when it is appended, because it defines the majority that commits it.</remarks>
public sealed class VoterHistory
{
    private readonly VoterSet _configured;
    private readonly ImmutableArray<(long Offset, VoterSet Voters)> _voters;
    private readonly ImmutableArray<(long Offset, short Level)> _levels;

    /// <param name="configured">The voters from <c>controller.quorum.voters</c>, used until the log has a voter
    /// set.</param>
    public VoterHistory(VoterSet configured)
        : this(configured, [], [])
    {
    }

    private VoterHistory(
        VoterSet configured, ImmutableArray<(long, VoterSet)> voters, ImmutableArray<(long, short)> levels)
    {
        _configured = configured;
        _voters = voters;
        _levels = levels;
    }

    /// <summary>The latest voter set, even if it is uncommitted.</summary>
    public VoterSet Current => _voters.IsEmpty ? _configured : _voters[^1].Voters;

    /// <summary>The offset of <see cref="Current"/>: -1 for the bootstrap snapshot, null for static voters.</summary>
    public long? Offset => _voters.IsEmpty ? null : _voters[^1].Offset;

    /// <summary>The latest kraft.version. Level 1 enables dynamic voters.</summary>
    public short KRaftVersion => _levels.IsEmpty ? (short)0 : _levels[^1].Level;

    /// <summary>True if an earlier set of this history has a voter that <see cref="Current"/> lacks.</summary>
    internal bool HasRemovals => _voters.Any(entry => entry.Voters.All.Any(voter => !Current.IsVoter(voter.Key)));

    public VoterHistory Add(long offset, VoterSet voters) =>
        new(_configured, _voters.Add((offset, voters)), _levels);

    public VoterHistory Add(long offset, short kraftVersion) =>
        new(_configured, _voters, _levels.Add((offset, kraftVersion)));

    /// <summary>Returns the history without the entries at or after the offset.</summary>
    public VoterHistory TruncateTo(long endOffset) => new(
        _configured,
        _voters.RemoveAll(entry => entry.Offset >= endOffset),
        _levels.RemoveAll(entry => entry.Offset >= endOffset));

    /// <summary>Returns the history with only the last of the entries before the offset.</summary>
    public VoterHistory ForgetBefore(long offset)
    {
        int voters = _voters.Count(entry => entry.Offset < offset);
        int levels = _levels.Count(entry => entry.Offset < offset);
        return voters <= 1 && levels <= 1
            ? this
            : new(_configured, _voters[Math.Max(voters - 1, 0)..], _levels[Math.Max(levels - 1, 0)..]);
    }

    /// <summary>Returns a history with only the configured voters.</summary>
    public VoterHistory Clear() => new(_configured);

    /// <summary>Returns the voters and the level for a snapshot that ends here. Static voters give null.</summary>
    public (VoterSet? Voters, short KRaftVersion) At(long endOffset)
    {
        VoterHistory then = TruncateTo(endOffset);
        return (then._voters.IsEmpty ? null : then.Current, then.KRaftVersion);
    }
}
