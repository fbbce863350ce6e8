using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Activity;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>What a reader sees of events and clients, and the verdicts on rebalances.</summary>
public sealed class ActivityTests
{
    private const long NowMs = 10_000_000;

    private static readonly NodeEvent OfBob =
        new(EventKinds.Change, "topic mine", "deleted") { Topic = "mine", User = "User:bob", Host = "h", Client = "c" };

    // She may describe what is called "mine", and nothing else.
    private readonly ActivityReader _alice =
        new("User:alice", (operation, _, name) => operation == AclOperation.Describe && name == "mine");

    [Fact]
    public void Event_OfAnotherUser_LacksUserAndHost()
    {
        Assert.Equal(OfBob with { User = null, Host = null }, _alice.View(OfBob));
        Assert.Equal("h", _alice.View(OfBob with { User = "User:alice" })!.Host);
    }

    [Fact]
    public void Event_NamesSomethingThatTheReaderMayNotDescribe_IsHidden() => Assert.All(
        [
            OfBob with { Topic = "other" }, OfBob with { Topic = null }, OfBob with { Group = "other" },
            OfBob with { TransactionalId = "other" }, OfBob with { ShowsConfigs = true },
            OfBob with { NeedsCluster = true }, OfBob with { ShowsSchemas = true },
        ],
        one => Assert.Null(_alice.View(one)));

    [Fact]
    public void Client_OfAnotherUser_ShowsOnlyWithTheReadersTopics()
    {
        ClientReport bob = new(
            "c", "User:bob", "h", "", 1, 0, [new("other", 0)], [], [new("other", 0)], 1,
            OfBob with { Topic = "other" });

        ClientReport? seen = _alice.View(bob with { Reads = [new("mine", 0)] });

        Assert.Null(_alice.View(bob));
        Assert.True(seen is { User: null, Host: null, Writes: [], Reads: [_], Groups: [], LastError: null });
    }

    [Theory]
    [InlineData("joined joined joined joined joined", null)]
    [InlineData("joined requested joined requested joined requested", null)]
    [InlineData("left joined left joined", null)]
    [InlineData("left joined requested left joined requested left", GroupCauses.Left)]
    [InlineData("poll-timeout joined poll-timeout joined poll-timeout left", GroupCauses.PollTimeout)]
    [InlineData("requested requested requested requested", GroupCauses.Requested)]
    public void Verdict_OfRecentRebalances_NamesTheCauseThatRepeats(string causes, string? expected)
    {
        NodeEvent[] events =
        [
            .. causes.Split(' ').Select(
                cause => new NodeEvent(EventKinds.Rebalance, "", "") { Group = "g", Cause = cause, TimeMs = NowMs }),
        ];

        Assert.Equal(expected, RebalanceVerdicts.Of(events, NowMs).SingleOrDefault()?.Cause);
        Assert.Empty(RebalanceVerdicts.Of(events, NowMs + (16 * 60_000)));
    }
}
