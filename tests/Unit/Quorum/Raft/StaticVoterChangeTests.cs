using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Tests.Unit.Quorum.Raft;

public sealed class StaticVoterChangeTests
{
    [Theory]
    [InlineData("1", "123", null)]
    [InlineData("123", "12345", null)]
    [InlineData("123", "12", null)]
    [InlineData("123", "124", null)]
    [InlineData("234", "", null)]
    [InlineData("123", "1", "has changed from 1, 2, 3 to 1.")]
    [InlineData("123", "145", "has changed")]
    [InlineData("12345", "123", "has changed")]
    [InlineData("123", "", "controller.quorum.voters is missing")]
    public void Refusal_VotersChange_OnlyIfCommitsCouldBeLost(string stored, string configured, string? expected)
    {
        string? refusal = StaticVoterChange.Refusal(1, Voters(stored), Voters(configured));

        Assert.Equal(expected is null, refusal is null);
        Assert.Contains(expected ?? "", refusal ?? "");
    }

    [Theory]
    [InlineData(0, 1u, 0, 1u, false)]
    [InlineData(0, 1u, 0, 2u, true)]
    [InlineData(0, null, 9, null, false)]
    [InlineData(0, 1u, 9, null, false)]
    [InlineData(1, 1u, 0, null, false)]
    [InlineData(2, 1u, 0, null, true)]
    public void Histories_FirstBatchIsUnknown_ConflictOnlyWithALaterFounding(
        int second, uint? checksum, int otherSecond, uint? otherChecksum, bool conflicts)
    {
        QuorumHistory one = new(second * 1000L, checksum), other = new(otherSecond * 1000L, otherChecksum);

        Assert.Equal((conflicts, conflicts), (one.ConflictsWith(other), other.ConflictsWith(one)));
    }

    private static VoterSet Voters(string digits) => VoterSet.FromIds(digits.Select(digit => digit - '0'));
}
