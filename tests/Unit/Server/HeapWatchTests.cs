using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Heap;
using KRaftSharp.Tests.Unit.Broker;
using KRaftSharp.Tests.Unit.Server.Admin;

namespace KRaftSharp.Tests.Unit.Server;

public sealed class HeapWatchTests : IDisposable
{
    private const long Percent = 10 << 20;

    private readonly ManualTime _time = new();
    private readonly ManualHeap _heap = new();
    private readonly ConditionBoard _board;
    private readonly HeapWatch _watch;
    private int _pears = 500;

    public HeapWatchTests()
    {
        _board = new(_time, _ => { });
        _watch = new(
            _heap, () => [new("apple", 900, 1, "Eat apples."), new("pear", _pears, 1 << 20, "Eat pears.")], _board,
            _time);
        _watch.Start();
    }

    public void Dispose() => _watch.Dispose();

    [Theory]
    [InlineData(70, 9, 0)]
    [InlineData(40, 55, 2)]
    public void Watch_LittleLiveData_IsSilentAndCollectsRarely(int live, int garbage, int collections)
    {
        (_heap.Live, _heap.Garbage) = (live, garbage);
        _time.Advance(60_000);

        Assert.Empty(_board.Read());
        Assert.Equal(collections, _heap.Collections);
    }

    [Theory]
    [InlineData(500, "Eat pears.")]
    [InlineData(5, "Restart the node")]
    public void Watch_LiveDataAt80Percent_NamesTheLargestUser(int pears, string remedy)
    {
        (_heap.Live, _pears) = (80, pears);
        _time.Advance(2 * HeapWatch.IntervalMs);

        Condition found = Assert.Single(_board.Read());
        Assert.Equal("heap-nearly-full", found.Code);
        Assert.Contains($"is {pears} pears", found.Cause);
        Assert.StartsWith(remedy, found.Remedy);
    }

    [Theory]
    [InlineData(78, 1)]
    [InlineData(70, 0)]
    public void Warning_DataBecomesGarbage_EndsWellBelowItsStart(int live, int warnings)
    {
        _heap.Live = 90;
        _time.Advance(2 * HeapWatch.IntervalMs);
        (_heap.Live, _heap.Garbage) = (live, 90 - live);
        _time.Advance(600_000);

        Assert.Equal(warnings, _board.Read().Count);
    }

    [Fact]
    public void Users_OfABroker_AreCounted()
    {
        ManualCluster cluster = new ManualCluster().WithOrders(partitions: 2);
        int id = cluster.Coordinator("g");
        ManualConnection coordinator = cluster.Connect(id);
        Array.ForEach(["g", "g", "gone"], group => coordinator.CommitOffsets(group, partitions: 2));
        cluster.Call<DeleteGroupsResponse>(new DeleteGroupsRequest { GroupsNames = ["gone"] }, id);
        byte[] batch = Orders.Batch(1, new() { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0 });
        Array.ForEach([0, 1], partition => cluster.Connect().Produce(batch, partition: partition).Await());
        using ManualScraper scraper = new(cluster, id);

        Assert.Equal(
            ["2 producer id", "1 group", "2 committed offset", "3 replica", "3 segment", "5 connection"],
            HeapUser.Of(cluster.Nodes[id], 5).Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Noun}"));
        Assert.Contains("kafka_server_replicamanager_produceridcount 2", scraper.Print());
        Assert.Equal(0, HeapUser.Of(cluster.Nodes[0], 0).Sum(one => one.Bytes));
    }

    /// <summary>A heap whose garbage returns at once. Its contents are in percent.</summary>
    private sealed class ManualHeap : IHeap
    {
        public int Live { get; set; }

        public int Garbage { get; set; }

        public int Collections { get; private set; }

        public long LimitBytes => 100 * Percent;

        public long UsedBytes => (Live + Garbage) * Percent;

        public long SurvivedBytes { get; private set; }

        public void Collect() => (SurvivedBytes, Collections) = (Live * Percent, Collections + 1);
    }
}
