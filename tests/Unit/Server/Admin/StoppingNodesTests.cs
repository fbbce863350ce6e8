using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Live;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class StoppingNodesTests
{
    private static readonly Reachability TwoOfThree = new(1, [1, 2, 3], 1, [1, 2], []);

    private readonly ManualTime _time = new();

    [Fact]
    public void Announce_ByAllRunningNodes_EndsTheWaitUntilANoticeExpires()
    {
        StoppingNodes nodes = new(_time);

        Assert.False(nodes.Announce(1, TwoOfThree));
        Assert.True(nodes.Announce(2, TwoOfThree));
        Assert.False(nodes.Announce(2, TwoOfThree with { Reached = [1, 2, 4] }));
        _time.Advance((long)StoppingNodes.NoticeLifetime.TotalMilliseconds);
        Assert.False(nodes.Announce(2, TwoOfThree));
    }

    [Fact]
    public void Announce_ToABrokerThatIsCutOff_EndsNoWait() =>
        Assert.False(new StoppingNodes(_time).Announce(1, TwoOfThree with { Leader = null, Reached = [1] }));
}
