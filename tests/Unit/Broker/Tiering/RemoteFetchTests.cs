using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Client;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Reading;
using KRaftSharp.Tiering.Status;
using Microsoft.Extensions.Logging;
using static KRaftSharp.Tests.Unit.Broker.Tiering.TieredOrders;

namespace KRaftSharp.Tests.Unit.Broker.Tiering;

/// <summary>Fetches of records that are only in the store. Each partition has the offsets 0 to 11 there.</summary>
public sealed class RemoteFetchTests
{
    private const int LocalStart = 3 * BatchesPerSegment;

    private readonly RecordingLoggers _logs = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Consumer_OnTheLeaderOrAFollower_ReadsOneSegmentAtATime(int broker)
    {
        ManualCluster cluster = Tiered();
        cluster.AdvanceUntil(() => cluster.Log(broker).HighWatermark > LocalStart);
        ManualConnection consumer = cluster.Connect(broker);

        FetchResponse.PartitionData first = consumer.Fetch(Orders.From(1)).Result();

        Assert.Equal([1, 2, 3], first.Offsets());
        Assert.Equal((0, LocalStart + 1), (first.LogStartOffset, first.HighWatermark));
        Assert.Equal([11], consumer.Fetch(Orders.From(11)).Result().Offsets());
        Assert.Equal([12], consumer.Fetch(Orders.From(12)).Result().Offsets());
        Assert.Equal(4 * BatchBytes, cluster.Nodes[broker].TierStats()!.Of(Orders.Name, TierCounter.FetchBytes));
    }

    [Fact]
    public void Follower_BelowTheLocalStart_IsSentToTheStore()
    {
        FetchRequest request = Orders.From(LocalStart - 1);
        request.ReplicaId = 2;

        FetchResponse.PartitionData data = Tiered().Connect().Fetch(request).Result();

        Assert.Equal((ErrorCode.OffsetMovedToTieredStorage, 0), (data.ErrorCode, data.LogStartOffset));
        Assert.Empty(data.Offsets());
    }

    [Theory]
    [InlineData(100_000, new[] { 4, 4, 4 })]
    [InlineData(6 * BatchBytes, new[] { 4, 2, 0 })]
    [InlineData(1, new[] { 1, 0, 0 })]
    public void Fetch_OfSeveralPartitions_ReadsThemSideBySideWithinMaxBytes(int maxBytes, int[] batches)
    {
        ManualCluster cluster = Tiered(partitions: 3);
        cluster.StoreFaults.DelayMs = (100, 100);
        FetchRequest request = Orders.From(0, 0, 0);
        (request.MaxBytes, request.MaxWaitMs, request.MinBytes) = (maxBytes, 0, 1_000_000);
        request.Topics[0].Partitions.ForEach(partition => partition.PartitionMaxBytes = 4 * BatchBytes);

        Pending<FetchResponse> fetch = cluster.Connect().Fetch(request);
        cluster.Advance(200);

        Assert.Equal(batches, fetch.Response!.Responses[0].Partitions.Select(data => data.Offsets().Count));
    }

    [Fact]
    public void Fetch_StoreSlowerThanItsWait_EndsEmptyAndALaterOneGetsTheResult()
    {
        ManualCluster cluster = Tiered();
        cluster.StoreFaults.DelayMs = (700, 700);
        FetchRequest request = Orders.From(0);
        request.MaxWaitMs = 60_000;
        ManualConnection consumer = cluster.Connect();

        Pending<FetchResponse> first = consumer.Fetch(request);
        cluster.Advance(490);
        Assert.Null(first.Response);
        cluster.Advance(20);
        Assert.Equal((ErrorCode.None, 0), (first.Result().ErrorCode, first.Result().Offsets().Count));
        cluster.Advance(1000);

        Assert.Equal([0, 1, 2, 3], consumer.Fetch(request).Result().Offsets());
        TierStats stats = cluster.Nodes[1].TierStats()!;
        Assert.Equal((1, 1), (stats.ExpiredFetches, stats.TotalOf(TierCounter.FetchRequests)));
    }

    [Fact]
    public void LocalPartition_BesideARemoteOneThatHangs_NeverWaits()
    {
        ManualCluster cluster = Tiered(partitions: 2);
        cluster.StoreFaults.DelayMs = (60_000, 60_000);
        FetchRequest waiting = Orders.From(0, LocalStart + 1);
        waiting.MinBytes = 100_000;

        Assert.Equal([LocalStart], OffsetsOf(cluster.Connect().Fetch(Orders.From(0, LocalStart)), partition: 1));
        Pending<FetchResponse> parked = cluster.Connect().Fetch(waiting);
        Assert.Null(parked.Response);
        cluster.Fill(1, partition: 1);
        Assert.Equal([LocalStart + 1], OffsetsOf(parked, partition: 1));
    }

    [Fact]
    public void RemotePartition_BesideOneThatHangs_WaitsOnlyOnce()
    {
        ManualCluster cluster = Tiered(partitions: 2);
        cluster.StoreFaults.DelayMs = (20, 20);
        cluster.StoreFaults.Before = (_, key) =>
            key.Contains("/0/") ? new TaskCompletionSource().Task : Task.CompletedTask;
        cluster.Connect().Fetch(Orders.From(0, 0)).Await();

        Pending<FetchResponse> fetch = cluster.Connect().Fetch(Orders.From(0, 8));
        cluster.Advance(50);

        Assert.Equal([8, 9, 10, 11], OffsetsOf(fetch, partition: 1));
    }

    [Fact]
    public void Session_WithRoomForOnePartition_ServesRemoteAndLocalOnesInTurn()
    {
        ManualCluster cluster = Tiered(partitions: 3);
        ManualConnection consumer = cluster.Connect();
        FetchRequest request = Orders.From(0, LocalStart, 0);
        (request.MaxBytes, request.SessionEpoch) = (BatchBytes, 0);
        List<int> served = [];

        for (int epoch = 1; epoch <= 4; epoch++)
        {
            FetchResponse response = consumer.Fetch(request).Await();
            served.Add(response.Responses[0].Partitions.Single(data => data.Offsets().Count > 0).PartitionIndex);
            request = new() { SessionId = response.SessionId, SessionEpoch = epoch, MaxBytes = BatchBytes };
        }

        Assert.Equal([0, 1, 2], served[1..].Order());
    }

    [Fact]
    public void Fetch_OverTheQuota_GetsOnlyLocalRecordsAndNoError()
    {
        ManualCluster cluster = Tiered(2, "remote.log.manager.fetch.max.bytes.per.second=1000");
        ManualConnection consumer = cluster.Connect();
        Assert.Equal(4, consumer.Fetch(Orders.From(0)).Result().Offsets().Count);

        FetchResponse throttled = consumer.Fetch(Orders.From(4, LocalStart)).Response!;

        Assert.Equal(0, throttled.ThrottleTimeMs);
        Assert.Equal(
            [(ErrorCode.None, 0), (ErrorCode.None, 1)],
            throttled.Responses[0].Partitions.Select(data => (data.ErrorCode, data.Offsets().Count)));
        Assert.InRange(cluster.Nodes[1].TierStats()!.FetchThrottles.MaxUs, 3_000_000, 4_000_000);
        cluster.Advance(4400);
        Assert.Equal(4, consumer.Fetch(Orders.From(4)).Result().Offsets().Count);
    }

    [Fact]
    public void Fetch_WhileTheStoreIsDown_FailsAfterAPauseAndRecovers()
    {
        ManualCluster cluster = Tiered();
        cluster.StoreFaults.Outage = ObjectStoreError.Unavailable;

        Pending<FetchResponse> fetch = cluster.Connect().Fetch(Orders.From(0));
        Assert.Null(fetch.Response);
        cluster.Advance(RemoteReads.ErrorPauseMs);

        Assert.Equal(ErrorCode.UnknownServerError, fetch.Result().ErrorCode);
        Assert.Equal(ErrorCode.UnknownServerError, cluster.OffsetAt(10).ErrorCode);
        Assert.Equal(1, cluster.Nodes[1].TierStats()!.Of(Orders.Name, TierCounter.FetchErrors));
        Assert.Null(cluster.Nodes[1].TierStats()!.LastBadObject);
        cluster.StoreFaults.Heal();
        Assert.Equal([0, 1, 2, 3], cluster.Connect().Fetch(Orders.From(0)).Result().Offsets());
    }

    [Theory]
    [InlineData(".log", false)]
    [InlineData(".log", true)]
    [InlineData(".rsm-manifest", false)]
    [InlineData(".rsm-manifest", true)]
    public void Fetch_OfABadObject_FailsAndTheLogNamesItOnce(string ending, bool isMissing)
    {
        ManualCluster cluster = Tiered();
        string key = cluster.Store.Entries.Select(one => one.Key)
            .Single(one => one.Contains("00004-") && one.EndsWith(ending, StringComparison.Ordinal));
        cluster.Store[key] = isMissing ? null : [.. cluster.Store[key]!.Select((one, at) => at == 100 ? (byte)1 : one)];

        for (int i = 0; i < 3; i++)
        {
            Pending<FetchResponse> fetch = cluster.Connect().Fetch(Orders.From(4));
            fetch.Await();
            Assert.Equal((ErrorCode.UnknownServerError, 0), (fetch.Result().ErrorCode, fetch.Result().Offsets().Count));
        }

        Assert.Contains(key, Assert.Single(_logs.Entries, entry => entry.Level == LogLevel.Error).Message);
        Assert.Contains(key, cluster.Nodes[1].TierStats()!.LastBadObject!.Message);
        Assert.Equal([8, 9, 10, 11], cluster.Connect().Fetch(Orders.From(8)).Result().Offsets());
    }

    [Fact]
    public void ListOffsets_EachKind_SeesTheWholeLog()
    {
        ManualCluster cluster = Cluster().WithTieredOrders();
        cluster.AdvanceUntil(() => cluster.Log(1).IsTierKnown);
        Assert.Equal([0, 0, -1, 0], Boundaries());
        cluster.Fill(1).Fill(1, timeMs: 500).Fill(LocalStart - 1).Tier();

        Assert.Equal([0, LocalStart, LocalStart - 1, LocalStart], Boundaries());
        Assert.Equal((1, 500), (cluster.OffsetAt(-3).Offset, cluster.OffsetAt(-3).Timestamp));
        Assert.Equal((1, 0), (cluster.OffsetAt(95).Offset, cluster.OffsetAt(95).LeaderEpoch));
        cluster.Call<DeleteRecordsResponse>(new DeleteRecordsRequest
        {
            TimeoutMs = Orders.TimeoutMs,
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Offset = 2 }] }],
        });
        Assert.Equal(
            [2, 10, 12, 12, -1], ((long[])[0, 95, 111, -3, 121]).Select(time => cluster.OffsetAt(time).Offset));

        IEnumerable<long> Boundaries() => ((long[])[-2, -4, -5, -6]).Select(kind => cluster.OffsetAt(kind).Offset);
    }

    [Theory]
    [InlineData(300, 300)]
    [InlineData(0, 2000)]
    public void ListOffsets_OnASlowStore_TimesOutAloneAndItsLoadsContinue(int timeoutMs, int expectedMs)
    {
        ManualCluster cluster = Tiered(2, "remote.list.offsets.request.timeout.ms=2000");
        cluster.StoreFaults.DelayMs = (3000, 3000);
        ListOffsetsRequest request = new() { ReplicaId = -1, TimeoutMs = timeoutMs };
        request.Topics.Add(new()
        {
            Name = Orders.Name,
            Partitions = [new() { Timestamp = 15 }, new() { PartitionIndex = 1, Timestamp = 10 * LocalStart }],
        });

        Pending<ListOffsetsResponse> list = cluster.Connect().Send<ListOffsetsResponse>(request);
        cluster.Advance(expectedMs - 10);
        Assert.Null(list.Response);
        cluster.Advance(10);

        Assert.Equal(
            [(ErrorCode.RequestTimedOut, -1), (ErrorCode.None, LocalStart)],
            list.Response!.Topics[0].Partitions.Select(one => (one.ErrorCode, one.Offset)));
        Assert.Equal(1, cluster.Nodes[1].TierStats()!.ExpiredLookups);
        cluster.AdvanceUntil(() => cluster.OffsetAt(15, timeoutMs: 1000).Offset == 2);
    }

    private static List<long> OffsetsOf(Pending<FetchResponse> fetch, int partition) =>
        fetch.Response!.Responses[0].Partitions.Single(data => data.PartitionIndex == partition).Offsets();

    private ManualCluster Tiered(int partitions = 1, params string[] configs)
    {
        ManualCluster cluster = Cluster(_logs, configs).WithTieredOrders(partitions: partitions);
        for (int partition = 0; partition < partitions; partition++)
        {
            cluster.Fill(LocalStart + 1, partition).Tier(partition);
        }

        return cluster;
    }
}
