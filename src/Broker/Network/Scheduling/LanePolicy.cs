using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Chooses the <see cref="Lane"/> in which a request starts.</summary>
/// <remarks>
/// <para>Waking another thread costs more than handling a small request, so a node handles most requests on the socket
/// thread that received them. But that thread serves many connections, and an expensive request would delay them all.
/// So each request gets a cost before it starts. A Produce of 1 KB stays. A request for the metadata of all topics is
/// tiny too, but its response grows with the cluster, so it moves to the shared lane.</para>
/// <para>Many cheap requests must not hold a thread either. A connection's <see cref="Turn"/> ends when they have cost
/// 1 MiB together. The cost is the memory that a request allocates, and not its time: on a busy machine, a clock would
/// make a heartbeat look heavy. See docs/internals/threads.md.</para>
/// </remarks>
internal static class LanePolicy
{
    /// <summary>The cost after which a connection gives up its thread: about a millisecond of work.</summary>
    public const long TurnBytes = 1024 * 1024;

    /// <summary>The decoded size above which a request belongs in the heavy lane.</summary>
    public const long HeavyBytes = 4 * TurnBytes;

    /// <summary>The size from which a socket thread handles only records, within its <see cref="BulkBudget"/>.
    /// </summary>
    public const int BulkBytes = 32 * 1024;

    // From this size on, waking a thread of the pool costs little compared with copying the records.
    private const int PoolBytes = 512 * 1024;
    private const int MaxImmediateReceives = 8;
    private const long NamedElementBytes = WireReader.ElementBytes + 64;
    private const int BaseBytes = 8 * 1024;
    private const int HeavyListingBytes = 32 * 1024;
    private const int WideFetchBytes = 32 * 1024;
    private const int CostPerResponseByte = 16;
    private const int OrdinaryCompressionRatio = 32;
    private const int DecompressedBytesPerCostByte = 16;

    /// <summary>Returns the lane in which a request needs a new turn, or null if it starts now, and its cost.</summary>
    /// <param name="request">Null if decoding stopped at <see cref="MaxElementBytes"/>.</param>
    /// <param name="bytes">The decoded size.</param>
    /// <param name="elementBytes">The part of that size which is small objects.</param>
    /// <param name="countElements">Counts the topics and partitions, which followers and tools name at once.</param>
    public static (Lane? Lane, long Cost) For(
        IApiMessage? request, long bytes, long elementBytes, in Turn turn, Func<int> countElements)
    {
        (Lane lane, long cost) = Estimate(request, bytes);
        if (elementBytes > TurnBytes && elementBytes > countElements() * NamedElementBytes)
        {
            lane = Lane.Paced;
        }
        else if (request is null || bytes > HeavyBytes)
        {
            lane = Lane.Heavy;
        }
        else if (lane < Lane.Shared && (turn.IsOver || (turn.HadLargeResponse && !CarriesRecords(request.Key))))
        {
            lane = request is ProduceRequest ? Lane.Pool : Lane.Shared;
        }

        return (lane > turn.Lane || turn.IsOver || request is null ? lane : null, cost);
    }

    /// <summary>Returns true if a receive loop moves to the pool before it handles its frames.</summary>
    /// <param name="immediateReceives">The number of receives in a row that did not have to wait.</param>
    /// <param name="bytes">The received bytes, or 0 without a complete frame.</param>
    public static bool LeavesSocketThread(int immediateReceives, int bytes, bool hasRecords) =>
        immediateReceives >= MaxImmediateReceives || bytes >= (hasRecords ? PoolBytes : BulkBytes);

    /// <summary>Returns how much memory the elements of a request may take while it is decoded in this turn. Above
    /// that, the decoding stops, because the request must move to another lane anyway.</summary>
    public static long MaxElementBytes(in Turn turn, Func<int> countElements) => turn switch
    {
        { Lane: Lane.Paced, IsOver: false } => long.MaxValue,
        { Lane: Lane.Heavy, IsOver: false } => Math.Max(HeavyBytes, countElements() * NamedElementBytes),
        _ => HeavyBytes,
    };

    /// <summary>Adds the cost of a response to the turn. The bytes of records are cheap, because they are only passed
    /// on. All other bytes are built from objects, and count 16 times.</summary>
    public static Turn AfterResponse(in Turn turn, ApiKey key, long bytes)
    {
        bool hasRecords = CarriesRecords(key);
        long cost = hasRecords ? bytes : bytes * CostPerResponseByte;
        return new Turn(turn.Lane, turn.Cost + cost, HadLargeResponse: !hasRecords && cost >= TurnBytes);
    }

    private static bool CarriesRecords(ApiKey key) => key is ApiKey.Produce or ApiKey.Fetch or ApiKey.ShareFetch;

    private static (Lane, long) Estimate(IApiMessage? request, long bytes) => request switch
    {
        ProduceRequest produce => ExpandedBytes(produce) switch
        {
            > TurnBytes * DecompressedBytesPerCostByte => (Lane.Heavy, TurnBytes),
            long expanded => (
                bytes + expanded > TurnBytes ? Lane.Pool : Lane.Inline,
                bytes + (expanded / DecompressedBytesPerCostByte)),
        },

        // A lookup by time reads old records.
        ListOffsetsRequest list when list.Topics.Exists(static topic => topic.Partitions.Exists(
            static partition => partition.Timestamp is >= 0 or -3)) => (Lane.Lookup, TurnBytes),

        ListTransactionsRequest { TransactionalIdPattern.Length: > 0 } => (Lane.Heavy, TurnBytes),

        // A consumer's fetch of many partitions goes to the shared lane, because each partition can cost a read and a
        // send. A follower's fetch does not, so that it never waits behind clients.
        FetchRequest { ReplicaId: < 0, ReplicaState.ReplicaId: < 0 } when bytes > WideFetchBytes =>
            (Lane.Shared, BaseBytes + bytes),
        { } when IsListing(request) => (bytes > HeavyListingBytes ? Lane.Heavy : Lane.Shared, TurnBytes),
        _ => (bytes > TurnBytes ? Lane.Shared : Lane.Inline, BaseBytes + bytes),
    };

    /// <summary>True for a request whose cost grows with the state of the node rather than with its own size.</summary>
    private static bool IsListing(IApiMessage request) => request switch
    {
        MetadataRequest metadata => metadata.Topics is null,
        OffsetFetchRequest offsets => offsets.Topics is null
            || offsets.Groups.Exists(static group => group.Topics is null),
        _ => request.Key is ApiKey.DescribeConfigs or ApiKey.ListConfigResources or ApiKey.DescribeLogDirs
            or ApiKey.DescribeTopicPartitions or ApiKey.ListGroups or ApiKey.DescribeGroups
            or ApiKey.ConsumerGroupDescribe or ApiKey.ShareGroupDescribe or ApiKey.StreamsGroupDescribe
            or ApiKey.DescribeShareGroupOffsets or ApiKey.ListTransactions or ApiKey.DescribeTransactions
            or ApiKey.DescribeProducers or ApiKey.DescribeClientQuotas or ApiKey.DescribeUserScramCredentials
            or ApiKey.DescribeAcls or ApiKey.PushTelemetry,
    };

    /// <summary>Sums the decompressed sizes of the batches that are compressed unusually well.</summary>
    private static long ExpandedBytes(ProduceRequest produce)
    {
        long sum = 0;
        foreach (ProduceRequest.TopicProduceData topic in produce.TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData partition in topic.PartitionData)
            {
                if (RecordBatchView.TryParse(partition.Records.GetValueOrDefault().Span, out RecordBatchView batch)
                    && batch.Compression != CompressionCodec.None)
                {
                    long size = PayloadSize.Estimate(batch.Compression, batch.Payload);
                    sum += size / OrdinaryCompressionRatio > batch.SizeInBytes ? size : 0;
                }
            }
        }

        return sum;
    }
}
