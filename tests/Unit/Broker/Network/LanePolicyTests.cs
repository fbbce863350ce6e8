using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Network;

/// <summary>The table of lanes. Sizes are in KiB, and a null lane means that the request starts where it is.</summary>
public sealed class LanePolicyTests
{
    private const int KiB = 1024;

    [Theory]
    [InlineData("heartbeat", 1, 1, 0, null)]
    [InlineData("heartbeat", 1024, 1, 0, null)]
    [InlineData("heartbeat", 1025, 1, 0, "Shared")]
    [InlineData("heartbeat", 4097, 1, 0, "Heavy")]
    [InlineData("produce", 1024, 1024, 0, null)]
    [InlineData("produce", 1025, 1025, 10_000, "Pool")]
    [InlineData("produce that expands to 2 MiB", 1, 1, 0, "Pool")]
    [InlineData("produce that expands to 20 MiB", 1, 1, 0, "Heavy")]
    [InlineData("consumer fetch", 32, 32, 0, null)]
    [InlineData("consumer fetch", 33, 33, 0, "Shared")]
    [InlineData("follower fetch", 33, 33, 0, null)]
    [InlineData("latest offset", 1, 1, 0, null)]
    [InlineData("offset by time", 1, 1, 0, "Lookup")]
    [InlineData("transactions by pattern", 1, 1, 0, "Heavy")]
    [InlineData("named topics", 32, 32, 0, null)]
    [InlineData("all topics", 1, 1, 0, "Shared")]
    [InlineData("configs", 32, 32, 0, "Shared")]
    [InlineData("configs", 33, 33, 0, "Heavy")]
    [InlineData("named topics", 1025, 1025, 3279, "Paced")]
    [InlineData("named topics", 1025, 1025, 3280, "Shared")]
    [InlineData("unfinished", 5000, 5000, 0, "Paced")]
    [InlineData("unfinished", 5000, 5000, 20_000, "Heavy")]
    public void For_NewTurnOnASocketThread_ChoosesByKindAndSize(
        string kind, int size, int elements, int partitions, string? expected) => Assert.Equal(
        expected,
        LanePolicy.For(RequestOf(kind), size * KiB, elements * KiB, default, () => partitions).Lane?.ToString());

    [Theory]
    [InlineData("heartbeat", "Inline", 1023, false, null)]
    [InlineData("heartbeat", "Inline", 1024, false, "Shared")]
    [InlineData("heartbeat", "Paced", 1024, false, "Shared")]
    [InlineData("produce", "Pool", 1024, false, "Pool")]
    [InlineData("offset by time", "Inline", 1024, false, "Lookup")]
    [InlineData("offset by time", "Lookup", 1024, false, "Lookup")]
    [InlineData("offset by time", "Lookup", 0, false, null)]
    [InlineData("all topics", "Heavy", 0, false, null)]
    [InlineData("unfinished", "Heavy", 0, false, "Heavy")]
    [InlineData("named topics", "Inline", 0, true, "Shared")]
    [InlineData("named topics", "Shared", 0, true, null)]
    [InlineData("produce", "Inline", 0, true, null)]
    public void For_SmallRequest_ChoosesByTheTurn(
        string kind, string lane, int cost, bool hadLargeResponse, string? expected)
    {
        Turn turn = new(Enum.Parse<Lane>(lane), cost * KiB, hadLargeResponse);

        Assert.Equal(expected, LanePolicy.For(RequestOf(kind), KiB, KiB, turn, static () => 0).Lane?.ToString());
    }

    [Theory]
    [InlineData("Shared", 0, 100_000, LanePolicy.HeavyBytes)]
    [InlineData("Heavy", 0, 0, LanePolicy.HeavyBytes)]
    [InlineData("Heavy", 0, 100_000, 32_000_000)]
    [InlineData("Paced", 0, 0, long.MaxValue)]
    [InlineData("Paced", 1024, 0, LanePolicy.HeavyBytes)]
    public void MaxElementBytes_ByTurn_AllowsOnlyWhatCanStart(string lane, int cost, int partitions, long expected) =>
        Assert.Equal(
            expected, LanePolicy.MaxElementBytes(new(Enum.Parse<Lane>(lane), cost * KiB, false), () => partitions));

    [Theory]
    [InlineData(ApiKey.Metadata, 63, false, false)]
    [InlineData(ApiKey.Metadata, 64, true, true)]
    [InlineData(ApiKey.Fetch, 1023, false, false)]
    [InlineData(ApiKey.Fetch, 1024, true, false)]
    public void AfterResponse_BySizeAndKind_EndsTheTurn(ApiKey key, int size, bool isOver, bool isLarge)
    {
        Turn turn = LanePolicy.AfterResponse(default, key, size * KiB);

        Assert.Equal((isOver, isLarge), (turn.IsOver, turn.HadLargeResponse));
    }

    [Theory]
    [InlineData(7, 31, false, false)]
    [InlineData(8, 0, false, true)]
    [InlineData(0, 32, false, true)]
    [InlineData(0, 511, true, false)]
    [InlineData(0, 512, true, true)]
    public void LeavesSocketThread_ByReceivesAndSize_IsAsListed(int receives, int size, bool hasRecords, bool leaves) =>
        Assert.Equal(leaves, LanePolicy.LeavesSocketThread(receives, size * KiB, hasRecords));

    private static IApiMessage? RequestOf(string kind) => kind switch
    {
        "heartbeat" => new HeartbeatRequest(),
        "produce" => new ProduceRequest(),
        "produce that expands to 2 MiB" => ProduceOf(ExpandingBatches.Of(CompressionCodec.Zstd, 2 << 20)),
        "produce that expands to 20 MiB" => ProduceOf(ExpandingBatches.ZstdZeros(20 << 20)),
        "consumer fetch" => new FetchRequest(),
        "follower fetch" => new FetchRequest { ReplicaId = 2 },
        "latest offset" => new ListOffsetsRequest { Topics = [new() { Partitions = [new() { Timestamp = -1 }] }] },
        "offset by time" => new ListOffsetsRequest { Topics = [new() { Partitions = [new() { Timestamp = 1 }] }] },
        "transactions by pattern" => new ListTransactionsRequest { TransactionalIdPattern = "a.*" },
        "named topics" => new MetadataRequest { Topics = [] },
        "all topics" => new MetadataRequest { Topics = null },
        "configs" => new DescribeConfigsRequest(),
        "unfinished" => null,
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    private static ProduceRequest ProduceOf(byte[] batch) =>
        new() { TopicData = [new() { Name = "t", PartitionData = [new() { Records = batch }] }] };
}
