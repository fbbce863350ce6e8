using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>The estimated cost of a request before it starts, and the first lane that may start it.</summary>
/// <remarks>Cost is counted in bytes made, not in time: on a busy machine a clock would make a heartbeat look heavy.
/// </remarks>
internal readonly record struct RequestCost(long Bytes, Lane Lane)
{
    /// <summary>The cost after which a connection gives up its thread: about a millisecond of work.</summary>
    public const long TurnBytes = 1024 * 1024;

    /// <summary>The decoded size above which a request is decoded in the heavy lane.</summary>
    public const long HeavyBytes = 4 * TurnBytes;

    /// <summary>The factor between the encoded size of a response and the cost of building it.</summary>
    public const int ResponseFactor = 16;

    private const long NamedElementBytes = WireReader.ElementBytes + 64;
    private const int BaseBytes = 8 * 1024;
    private const int HeavyListingBytes = 32 * 1024;
    private const int WideFetchBytes = 32 * 1024;
    private const int OrdinaryCompressionRatio = 32;
    private const int DecompressedBytesPerCostByte = 16;

    public static bool CarriesRecords(ApiKey key) => key is ApiKey.Produce or ApiKey.Fetch or ApiKey.ShareFetch;

    /// <summary>Returns the decoded size above which a request belongs in the paced lane.</summary>
    /// <param name="elements">The number of topics and partitions, which followers and tools name at once.</param>
    public static long PacedBytes(int elements) => Math.Max(TurnBytes, elements * NamedElementBytes);

    public static RequestCost Of(IApiMessage request, long decodedBytes)
    {
        if (request is ProduceRequest produce)
        {
            long expanded = ExpandedBytes(produce);
            long cost = expanded / DecompressedBytesPerCostByte;
            return new RequestCost(
                decodedBytes + cost,
                cost > TurnBytes ? Lane.Heavy : expanded + decodedBytes > TurnBytes ? Lane.Pool : Lane.Inline);
        }

        return request switch
        {
            // A lookup by time decompresses stored batches of any size.
            ListOffsetsRequest list when list.Topics.Exists(static topic => topic.Partitions.Exists(
                static partition => partition.Timestamp is >= 0 or -3)) => new(TurnBytes, Lane.Heavy),

            ListTransactionsRequest { TransactionalIdPattern.Length: > 0 } => new(TurnBytes, Lane.Heavy),

            // Each partition can cost a read and a send. Followers never wait behind clients.
            FetchRequest { ReplicaId: < 0, ReplicaState.ReplicaId: < 0 } when decodedBytes > WideFetchBytes =>
                new(BaseBytes + decodedBytes, Lane.Shared),
            _ when IsListing(request) => new(TurnBytes, decodedBytes > HeavyListingBytes ? Lane.Heavy : Lane.Shared),
            _ => new(BaseBytes + decodedBytes, decodedBytes > TurnBytes ? Lane.Shared : Lane.Inline),
        };
    }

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
