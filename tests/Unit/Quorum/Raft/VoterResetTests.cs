using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Raft.Recovery;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Unit.Quorum.Raft;

public sealed class VoterResetTests
{
    [Fact]
    public void Steps_EverySetAndSurvivor_ChangeOneVoterAtATimeAndEndWithTheSurvivor()
    {
        var cases =
            from mask in Enumerable.Range(1, 31)
            from id in Enumerable.Range(0, 6)
            from disk in Enumerable.Range(1, 2)
            select (Enumerable.Range(0, 5).Where(voter => (mask & (1 << voter)) != 0), VoterOf(id, disk));
        foreach ((IEnumerable<int> ids, Voter survivor) in cases)
        {
            VoterSet before = new(ids.Select(id => VoterOf(id, disk: 1)));
            foreach (VoterSet next in VoterReset.Steps(before, survivor))
            {
                Assert.True(next.Count > 0 && before.MajoritiesOverlap(next), $"{before} to {next}");
                before = next;
            }

            Assert.Equal(survivor, Assert.Single(before.All));
        }
    }

    private static Voter VoterOf(int id, int disk) =>
        new(new ReplicaKey(id, new Uuid(disk, id)), new PeerEndpoint(id, "host", 9093));
}
