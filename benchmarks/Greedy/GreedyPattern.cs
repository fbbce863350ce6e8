using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Greedy;

/// <summary>Bytes that a number of connections send again and again. A closed connection is opened again.</summary>
internal sealed record GreedyPattern(string Name, int Connections, Func<byte[]> Bytes)
{
    public const string WideTopic = "wide";
    public const string GzipTopic = "gzip";
    public const string StoredTopic = "stored";
    public const string ValidatedTopic = "validated";

    /// <summary>The schema of that topic. Its pattern takes twice as long for each further letter of a text.</summary>
    public const string CostlySchema = """{"pattern":"^(a+)+\\1$"}""";
    public const int WidePartitions = 200;

    public bool ReadsResponses { get; init; } = true;

    public bool UsesControllerListener { get; init; }

    /// <summary>True to send the bytes once, and then stay silent.</summary>
    public bool Stalls { get; init; }

    public static IReadOnlyList<GreedyPattern> All { get; } =
    [
        new("metadata", 40, static () => Encode(new MetadataRequest { Topics = null }, 4, times: 5000)),
        new("unread", 100, static () => Encode(new MetadataRequest { Topics = null }, 4, times: 5000))
        {
            ReadsResponses = false,
        },
        new("tiny", 8, static () => Encode(new ApiVersionsRequest(), 0, times: 5000)),
        new("configs", 8, static () => DescribeConfigs(resources: 5000, times: 1)),
        new("controller", 20, static () => DescribeConfigs(resources: 1, times: 1000))
        {
            UsesControllerListener = true,
        },
        new("arrays", 4, static () => ListOffsets(WideTopic, partitions: 150_000, timestamp: -1)),
        new("arrays-15k", 4, static () => ListOffsets(WideTopic, partitions: 15_000, timestamp: -1, times: 10)),
        new("arrays-5k", 4, static () => ListOffsets(WideTopic, partitions: 5_000, timestamp: -1, times: 10)),
        new("oversized", 10, static () => ListOffsets(WideTopic, partitions: 8_000_000, timestamp: -1)),
        new("stalled", 10, static () => Produce(WideTopic, 0, new byte[95 << 20])[..^1]) { Stalls = true },
        new("recompress", 8, static () => Produce(GzipTopic, 0, Batch(200 << 20, CompressionCodec.Zstd))),
        new("schema", 8, static () => Produce(ValidatedTopic, 0, Batch(CostlyText.ToArray()))),
        new("by-time", 8, static () => ListOffsets(StoredTopic, partitions: 1, timestamp: 0, times: 1000)),
        new("fetch", 100, static () => Fetch(WidePartitions, times: 20)) { ReadsResponses = false },
    ];

    private static ReadOnlySpan<byte> CostlyText => "\"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!\""u8;

    public static byte[] Encode(IApiMessage request, short version, int times = 1)
    {
        using EncodedFrame frame = RequestFrame.Encode(request, version, 0, "greedy");
        byte[] bytes = new byte[frame.Length * times];
        for (int i = 0; i < times; i++)
        {
            frame.CopyTo(bytes.AsSpan(i * frame.Length));
        }

        return bytes;
    }

    public static byte[] Batch(int valueBytes, CompressionCodec codec = CompressionCodec.None) =>
        Batch(new byte[valueBytes], codec);

    public static byte[] Batch(byte[] value, CompressionCodec codec = CompressionCodec.None)
    {
        using RecordBatchBuilder builder = new(new RecordBatchOptions { Compression = codec });
        builder.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, value);
        return builder.Build().ToArray();
    }

    public static byte[] Produce(string topic, int partition, byte[] batch) => Encode(
        new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 30_000,
            TopicData = [new() { Name = topic, PartitionData = [new() { Index = partition, Records = batch }] }],
        },
        7);

    public static byte[] Fetch(int partitions, int times = 1)
    {
        FetchRequest.FetchTopic topic = new() { Topic = WideTopic };
        topic.Partitions.AddRange(Enumerable.Range(0, partitions).Select(
            static index => new FetchRequest.FetchPartition { Partition = index, PartitionMaxBytes = int.MaxValue }));
        return Encode(new FetchRequest { ReplicaId = -1, MaxBytes = int.MaxValue, Topics = [topic] }, 4, times);
    }

    private static byte[] DescribeConfigs(int resources, int times)
    {
        DescribeConfigsRequest.DescribeConfigsResource broker = new() { ResourceType = 4, ResourceName = "1" };
        return Encode(new DescribeConfigsRequest { Resources = [.. Enumerable.Repeat(broker, resources)] }, 2, times);
    }

    private static byte[] ListOffsets(string name, int partitions, long timestamp, int times = 1)
    {
        ListOffsetsRequest.ListOffsetsTopic topic = new() { Name = name };
        topic.Partitions.AddRange(Enumerable.Range(0, partitions).Reverse().Select( // sorted ones cost the node less
            index => new ListOffsetsRequest.ListOffsetsPartition { PartitionIndex = index, Timestamp = timestamp }));
        return Encode(new ListOffsetsRequest { ReplicaId = -1, Topics = [topic] }, 1, times);
    }
}
