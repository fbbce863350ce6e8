using KRaftSharp.Broker.Liveness;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Unit.Broker.Liveness;

public sealed class PulseTests
{
    private static readonly VoterSet ThreeVoters =
        VoterSet.FromEndpoints(Enumerable.Range(1, 3).Select(id => new PeerEndpoint(id, "host", id)));

    [Fact]
    public void Read_RandomBytes_GivesNothingOrTheSameBytes()
    {
        Random random = new(1);
        for (int length = 0; length < 200; length++)
        {
            byte[] bytes = new byte[length];
            random.NextBytes(bytes);

            Pulse? pulse = Pulse.Read(new TaggedFields { { OwnMessages.Pulse.Tag, bytes } });

            Assert.Equal(length >= 20 && length % 4 == 0 ? bytes : null, pulse?.ToFields()[0].Data.ToArray());
            Assert.Null(Pulse.Read(new TaggedFields { { 0, bytes } }));
        }
    }

    [Theory]
    [InlineData(3, 1000, 8, 0, false)]
    [InlineData(3, 1000, 9, 0, true)]
    [InlineData(3, 3000, 9, 0, false)]
    [InlineData(3, 1000, 9, 3, false)]
    [InlineData(1, 1000, 9, 0, false)]
    [InlineData(5, 1000, 9, 0, false)]
    public void Confirmed_OneOtherNodeAgrees_NeedsTheTimeoutAndAFreshMajority(
        int voters, int timeoutMs, int ticksBefore, int ticksAfter, bool isSilent)
    {
        PulseTable table = new(1, new SilenceTimeout(1000));
        table.Add(new Pulse(3, 7, -1, timeoutMs, []), 0);
        Repeat(ticksBefore, table.Tick);
        table.Add(new Pulse(2, 8, -1, 1000, [3]), 0);
        Repeat(ticksAfter, table.Tick);

        SilentNode[] silent = table.Confirmed(
            VoterSet.FromEndpoints(Enumerable.Range(1, voters).Select(id => new PeerEndpoint(id, "host", id))));

        Assert.Equal(isSilent, silent is [{ NodeId: 3, BrokerEpoch: 7 }]);
    }

    [Theory]
    [InlineData(1, 60_000, 0, 1000, 1000)]
    [InlineData(100, 4, 20, 1000, 1000)]
    [InlineData(100, 50, 0, 4000, 6000)]
    [InlineData(1, 300, 300, 3000, 3000)]
    public void Timeout_LateTicksOrCollections_GrowsAndRecovers(int ticks, int delayMs, int pauseMs, int min, int max)
    {
        SilenceTimeout timeout = new(1000);

        Repeat(ticks, () => timeout.OnTick(delayMs, pauseMs));
        Assert.InRange(timeout.CurrentMs, min, max);

        Repeat(2000, () => timeout.OnTick(0, 0));
        Assert.Equal(1000, timeout.CurrentMs);
    }

    [Fact]
    public void Read_ListsOfNodes_ComeBack()
    {
        Pulse pulse = Pulse.Read(new Pulse(1, 2, 3, 1000, []) { Connected = [4, 5], Responded = [6] }.ToFields())!;

        Assert.Equal([4, 5], pulse.Connected);
        Assert.Equal([6], pulse.Responded);
    }

    [Fact]
    public void HearsAll_ThreePulsesOrAConnectionMissing_IsFalse()
    {
        PulseTable table = WithThreeBrokers();
        Repeat(2, () => TickWith(table, 12, 13));
        Assert.True(table.HearsAll);
        TickWith(table, 12, 13);
        Assert.False(table.HearsAll);
        TickWith(table, 11, 12, 13);
        table.OnClosed(12);
        Assert.False(table.HearsAll);
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(9, 0, true)]
    [InlineData(9, 10, true)]
    [InlineData(9, 22, false)]
    public void Confirmed_SecondOfThreeBrokersIsSilent_IsOneOfManyUntilTcpHasRetried(
        int ticksTogether, int ticksAfter, bool isOneOfMany)
    {
        PulseTable table = WithThreeBrokers();
        Repeat(ticksTogether, () => TickWith(table, 13));
        Repeat(ticksTogether == 0 ? 9 : ticksAfter, () => TickWith(table, 12, 13));

        Assert.Equal(isOneOfMany, table.Confirmed(ThreeVoters).Single(node => node.NodeId == 11).IsOneOfMany);
    }

    [Fact]
    public void Running_ConnectionClosed_EndsWhenAMajorityHasLostTheNode()
    {
        PulseTable table = WithThreeBrokers();

        Assert.True(table.OnClosed(11));
        Assert.Contains(11, table.Running(ThreeVoters));
        table.Add(new Pulse(2, -1, -1, 1000, []) { Connected = [12, 13] }, 0);

        Assert.Equal([2, 3, 12, 13], table.Running(ThreeVoters));
    }

    [Fact]
    public void Running_ConnectionsOfMostBrokersClosed_GivesThemTimeToReconnect()
    {
        PulseTable table = WithThreeBrokers();
        table.OnClosed(11);
        table.OnClosed(12);

        Repeat(3, () => TickWith(table, 12, 13));
        Assert.Contains(11, table.Running(ThreeVoters));
        Assert.Contains(11, table.Connected);
        TickWith(table, 12, 13);

        Assert.DoesNotContain(11, table.Running(ThreeVoters));
    }

    private static PulseTable WithThreeBrokers()
    {
        PulseTable table = new(1, new SilenceTimeout(1000));
        TickWith(table, 11, 12, 13);
        return table;
    }

    // Voters 2 and 3 hear the same brokers as this one.
    private static void TickWith(PulseTable table, params int[] brokers)
    {
        table.Tick();
        Array.ForEach(brokers, id => table.Add(new Pulse(id, id, -1, 1000, []), 0, connectionId: id));
        Array.ForEach([2, 3], id => table.Add(new Pulse(id, -1, -1, 1000, table.Suspects) { Connected = brokers }, 0));
    }

    private static void Repeat(int count, Action action) => Enumerable.Range(0, count).ToList().ForEach(_ => action());
}
