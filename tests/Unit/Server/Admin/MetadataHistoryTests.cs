using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Admin.Live;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class MetadataHistoryTests
{
    private const int ValueLength = 30_000;

    [Fact]
    public void Tail_LargeValuesChangedOften_KeepsTheNewestWithinItsLimit()
    {
        MetadataTail tail = new();

        for (int offset = 0; offset < 1500; offset++)
        {
            tail.HandleCommit([new CommittedBatch(offset, offset, 1, 0, [Config()], 0)]);
        }

        IReadOnlyList<MetadataEntry> kept = tail.From(0, int.MaxValue, onlyDecisions: true, []);
        Assert.InRange(kept.Count * (long)ValueLength * sizeof(char), MetadataTail.MaxBytes / 4, MetadataTail.MaxBytes);
        Assert.Equal(1499, kept[^1].Offset);
    }

    [Fact]
    public void Tail_HugeRecord_IsLeftOutAndKeepsTheOthers()
    {
        MetadataTail tail = new();
        DelegationTokenRecord huge = new() { Renewers = [.. Enumerable.Repeat(new string('r', ValueLength), 1000)] };

        tail.HandleCommit([new CommittedBatch(0, 2, 1, 0, [Config(), huge, Config()], 0)]);

        Assert.Equal([0, 2], tail.From(0, 10, onlyDecisions: true, []).Select(entry => entry.Offset));
    }

    [Fact]
    public async Task Backlog_ReaderThatStalls_KeepsTheNewestEventsWithinItsLimit()
    {
        const int MaxBytes = 1_000_000;
        EventBacklog backlog = new(MaxBytes);
        List<ServerEvent> events =
            [.. ServerEvent.Of(Enumerable.Range(0, 300).Select(offset => new MetadataEntry(offset, 1, 0, Config())))];

        events.ForEach(backlog.Add);

        Assert.True(await backlog.WaitAsync(CancellationToken.None));
        List<ServerEvent> kept = [];
        while (backlog.TryTake(out ServerEvent? next))
        {
            kept.Add(next);
        }

        Assert.Equal(events[^2..], kept);
        backlog.Complete();
        Assert.False(await backlog.WaitAsync(CancellationToken.None));
    }

    private static IMetadataRecord Config() =>
        new ConfigRecord { ResourceName = "orders", Name = "key", Value = new string('v', ValueLength) };
}
