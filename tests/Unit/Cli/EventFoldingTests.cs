using KRaftSharp.Broker.Events;
using KRaftSharp.Cli.Activity;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class EventFoldingTests
{
    [Fact]
    public void Join_NamedByTheRebalanceOfItsGroup_IsLeftOut()
    {
        NodeEvent[] events =
        [
            new(EventKinds.Group, "group a", "shop joined") { Group = "a" },
            new(EventKinds.Group, "group b", "shop joined") { Group = "b" },
            new(EventKinds.Rebalance, "group a", "rebalanced") { Group = "a", Why = "shop joined" },
            new(EventKinds.Rebalance, "group b", "rebalanced") { Group = "b", Why = "mail left" },
        ];

        Assert.Equal(events.Skip(1), EventsCommand.WithoutRepeatedCauses(events));
    }
}
