using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Tests.Unit.Broker.Tiering;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Broker.Clocks;

public sealed class WrongClockTests : IDisposable
{
    private const int SettledMs = 7000;
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly RecordingLoggers _log = new();
    private readonly ManualCluster _cluster;

    public WrongClockTests() => _cluster = TieredOrders.Cluster(
        _log, "producer.id.expiration.check.interval.ms=100", "offsets.retention.check.interval.ms=100",
        "transaction.remove.expired.transaction.cleanup.interval.ms=100", "log.cleaner.backoff.ms=100");

    public void Dispose() => _log.Dispose();

    [Fact]
    public void Records_OneClockJumps_Stay()
    {
        _cluster.WithOrders().Fill(3);

        AssertOnlyAMajorityExpires(2, () => _cluster.Log(2).LogStartOffset == 0);
        Assert.Contains("orders-0: deleted the local offsets 0 to 2 because of retention.ms=604800000", _log.Messages);
    }

    [Fact]
    public void RemoteSegments_OneClockJumps_Stay()
    {
        _cluster.WithTieredOrders("retention.ms=86400000").Fill(5).Tier();

        AssertOnlyAMajorityExpires(1, () => _cluster.Log(1).LogStartOffset == 0);
        Assert.Contains("orders-0: deleted the local offsets 0 to 3 because of local.retention.bytes=1", _log.Messages);
        Assert.Contains("orders-0: deleted the remote offsets 0 to 3 because of retention.ms=86400000", _log.Messages);
    }

    [Fact]
    public void Producers_OneClockJumps_Stay()
    {
        _cluster.WithOrders("retention.ms=-1").Connect()
            .Produce(Orders.Batch(1, new() { ProducerId = 5, ProducerEpoch = 0, BaseSequence = 0 })).Await();

        AssertOnlyAMajorityExpires(1, () => _cluster.Log(1).Producers.Count == 1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(365)]
    [Trait("Category", "Slow")]
    public void Tombstones_OneClockJumps_Stay(int daysAheadAtFirstCleaning)
    {
        _cluster.WithOrders("cleanup.policy=compact internal.segment.bytes=100 min.cleanable.dirty.ratio=0");
        _cluster.ClockErrors[1] = TimeSpan.FromDays(daysAheadAtFirstCleaning);
        WriteAndClean(key: 1);
        Assert.True(HasTombstone());
        _cluster.ClockErrors[1] = TimeSpan.Zero;
        Assert.True(HasTombstone());

        AssertOnlyAMajorityExpires(1, HasTombstone);

        bool HasTombstone()
        {
            WriteAndClean(key: 2);
            WriteAndClean(key: 2);
            return _cluster.Connect().Fetch(Orders.From(0)).Result().Offsets().Contains(0);
        }
    }

    [Fact]
    public void Offsets_OneClockJumps_Stay()
    {
        int node = _cluster.WithOrders().Coordinator("g");
        _cluster.Call<OffsetCommitResponse>(
            new OffsetCommitRequest { GroupId = "g", Topics = [new() { Name = Orders.Name, Partitions = [new()] }] },
            node, 8);

        AssertOnlyAMajorityExpires(
            node, () => _cluster.Call<ListGroupsResponse>(new ListGroupsRequest(), node).Groups.Count == 1);
        Assert.Contains("group g: deleting 1 committed offsets because of offsets.retention.minutes", _log.Messages);
    }

    [Fact]
    public void TransactionalIds_OneClockJumps_Stay()
    {
        int node = _cluster.Coordinator("t", keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = "t", TransactionTimeoutMs = 1000 };
        _cluster.AdvanceUntil(() => _cluster.Call<InitProducerIdResponse>(init, node, 4).ErrorCode == ErrorCode.None);

        AssertOnlyAMajorityExpires(node, () =>
            _cluster.Call<ListTransactionsResponse>(new ListTransactionsRequest(), node).TransactionStates.Count == 1);
    }

    [Fact]
    public void Tokens_ClockIsNotConfirmed_Stay()
    {
        ControllerBench bench = ControllerBench.WithBrokers(0, options => options with
        {
            Tokens = new() { SecretKey = "secret", ExpiryTimeMs = 100, ExpiryCheckIntervalMs = 100 },
        });
        bench.Call<CreateDelegationTokenResponse>(new CreateDelegationTokenRequest(), 2);

        bench.Time.IsConfirmed = false;
        bench.Time.Advance(SettledMs);
        Assert.Single(bench.Image.DelegationTokens.Tokens);

        bench.Time.IsConfirmed = true;
        bench.Time.Advance(SettledMs);
        Assert.Empty(bench.Image.DelegationTokens.Tokens);
    }

    [Fact]
    public void Leader_FarBehind_StampsTheTimeOfTheMajority()
    {
        Array.Fill(_cluster.ClockErrors, Year);
        _cluster.WithOrders("message.timestamp.type=LogAppendTime");
        _cluster.ClockErrors[1] = TimeSpan.Zero;
        long nowMs = _cluster.Nodes[2].Environment.Time.WallClockMs();

        Assert.Equal(nowMs, _cluster.Connect().Produce(acks: 1).Result().LogAppendTimeMs);
    }

    [Fact]
    public void RetentionBySize_NoClockHasAMajority_GoesOn()
    {
        _cluster.ClockErrors[0] = _cluster.ClockErrors[1] = Year;
        _cluster.WithOrders("internal.segment.bytes=5000 retention.bytes=1").Fill(5).Advance(SettledMs);

        Assert.Equal([0, 1, 2, 3], _cluster.Nodes[1].WrongClocks.Select(one => one.Node));
        Assert.Equal(4, _cluster.Log(1).LogStartOffset);
        Assert.Contains("orders-0: deleted the local offsets 0 to 3 because of retention.bytes=1", _log.Messages);
    }

    [Fact]
    public void AllClocks_JumpAsAfterASleep_ExpireWithoutAWarning()
    {
        _cluster.WithOrders().Fill(3);

        Array.Fill(_cluster.ClockErrors, Year);
        _cluster.Advance(SettledMs);

        Assert.Equal(3, _cluster.Log(1).LogStartOffset);
        Assert.DoesNotContain(_log.Messages, line => line.Contains("clock", StringComparison.Ordinal));
    }

    private void WriteAndClean(byte key)
    {
        using RecordBatchBuilder builder = new();
        builder.Append(0, new[] { key }, null);
        _cluster.Connect().Produce(builder.Build().ToArray()).Await();
        _cluster.Advance(500);
    }

    private void AssertOnlyAMajorityExpires(int node, Func<bool> exists)
    {
        _cluster.ClockErrors[node] = Year;
        _cluster.Advance(SettledMs);
        Assert.True(exists());
        Assert.All(_cluster.Nodes.Skip(1), broker => Assert.Matches(
            $"^Node {node} is .* ahead of", Assert.Single(ClockHealth.Reasons(broker.WrongClocks)).Details![0]));

        Array.Fill(_cluster.ClockErrors, Year);
        _cluster.Advance(SettledMs);
        Assert.False(exists());
        Assert.All(_cluster.Nodes, one => Assert.Empty(one.WrongClocks));
    }
}
