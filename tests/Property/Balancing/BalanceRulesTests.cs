using KRaftSharp.Operations;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using KRaftSharp.Server.Balancing;

namespace KRaftSharp.Tests.Property.Balancing;

public sealed class BalanceRulesTests
{
    /// <param name="brokers">The rack of each. A capital is dead, ? just fenced, and ! drained and stopped.</param>
    [Theory]
    [InlineData("aaaa", 1000, null, 0)]
    [InlineData("aaaA", 1000, null, 1)]
    [InlineData("aaa?", 1000, Rest.Fenced, 0)]
    [InlineData("aaaaA?", 1000, Rest.Fenced, 0)]
    [InlineData("aaaA", -1, Rest.Fenced, 0)]
    [InlineData("aaAA", 1000, Rest.TooManyDead, 0)]
    [InlineData("aaaAA", 1000, null, 2)]
    [InlineData("aabbCC", 1000, Rest.TooManyDead, 0)]
    [InlineData("aabBcC", 1000, null, 2)]
    [InlineData("abC", 1000, Rest.TooManyDead, 0)]
    [InlineData("abcD", 1000, null, 1)]
    [InlineData("aa!!", 1000, null, 0)]
    public void Decide_FencedBrokers_RestsOrHeals(string brokers, long healAfterMs, string? cause, int dead)
    {
        RunPermit permit = AutoRules.Decide(
            [.. brokers.Select((letter, id) =>
                new PlacementBroker(id, $"{char.ToLowerInvariant(letter)}", !char.IsLower(letter), letter == '!'))],
            new BalanceOptions(true, 1000, 1, healAfterMs, 85), id => brokers[id] == '?' ? 999 : 1000);

        Assert.Equal((cause, dead), (permit.Rest?.Cause, permit.Dead.Count));
    }

    [Fact]
    public void Options_NotSetOrInvalid_AreTheDefaults()
    {
        Assert.Equal(new(false, 60_000, 52_428_800, 1_800_000, 85), BalanceOptions.Of(_ => null));
        Assert.Equal(BalanceOptions.Of(_ => null), BalanceOptions.Of(_ => "-5"));
        Assert.True(BalanceOptions.Of(key => key == BalanceConfigs.Enable ? " TRUE " : null).IsEnabled);
    }

    [Fact]
    public void Disks_SeveralDirectories_HaveTheRoomOfTheFullestThatTakesReplicas()
    {
        DescribeLogDirsResponse response = new()
        {
            Results =
            [
                new() { TotalBytes = 1000, UsableBytes = 900 },
                new() { TotalBytes = 1000, UsableBytes = 200, LogDir = "/full" },
                new() { TotalBytes = 1000, UsableBytes = 10, IsCordoned = true },
            ],
        };
        BrokerDisks disks = BrokerDisks.Of(response, maxPercent: 85)!;

        PartitionState[] held =
            [.. Enumerable.Range(0, 4).Select(i => new PartitionState(new("t", i), [1], [1], 1, []))];
        Survey survey = new(
            new([new(1, null), new(2, null) { RoomBytes = disks.RoomBytes }], held.ToDictionary(one => one.Id), []),
            new Dictionary<int, BrokerDisks>
            {
                [1] = disks with { Sizes = held.ToDictionary(one => one.Id, _ => 51L) },
                [2] = disks,
            });

        Assert.Equal((50, 200), (disks.RoomBytes, BrokerDisks.Of(response, maxPercent: 100)!.RoomBytes));
        Assert.All([survey, survey.WithCordon([1])], one =>
        {
            PlanReport report = new(one, one.Plan(_ => false));
            Assert.Empty(report.Plan.Moves);
            Assert.Contains("the disk /full of broker 2", report.Notes().First().Text, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("was|2|salaries|retention.ms|1")]
    [InlineData("set|4|1|log.retention.ms|1")]
    [InlineData("set|32|group|leader.replication.throttled.rate|1")]
    public void Record_OverrideOfAnotherConfigThanAThrottle_IsLeftOut(string key) =>
        Assert.Empty(RunRecord.Of([BalanceConfigs.RunPrefix + key]).Overrides);

    [Fact]
    public void Record_DamagedKeys_AreLeftOutOrSurviveARoundTrip()
    {
        RunRecord record = new() { Head = new(3, RunHead.Request, 7), StoppedTerm = 2, Cordons = { 4 } };
        record.Moves[new("a.b-1", 2)] = new(new("a.b-1", 2), [1, 2], [3, 2], 99);
        record.Overrides[new(ConfigResource.Topic("a"), ReassignmentThrottle.LeaderReplicas)] =
            new("", ["0:1,0:2", "0:1"]);
        string[] keys = [.. record.Keys()];
        Prng random = new((ulong)GeneratedValues.First(1));

        Assert.Equal(keys.Order(), RunRecord.Of(keys).Keys().Order());
        for (int i = 0; i < 2000; i++)
        {
            string key = keys[random.Below(keys.Length)];
            int at = random.Between(BalanceConfigs.RunPrefix.Length, key.Length - 1);
            string[] pieces = ["|", ",", "-", "", "x", "99999999999999999999"];
            string damaged = key[..at] + pieces[random.Below(6)] + key[(at + random.Below(2))..];
            string[] read = [.. RunRecord.Of([damaged]).Keys()];
            Assert.Equal(read, RunRecord.Of(read).Keys());
        }
    }
}
