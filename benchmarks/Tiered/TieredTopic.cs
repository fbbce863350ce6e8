using System.Diagnostics;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>A topic with one partition, whose only replica is on node 1.</summary>
internal sealed class TieredTopic(TieredCluster cluster, string name)
{
    public const long End = -1;
    public const long LocalStart = -4;
    public const long LastTiered = -5;

    private const sbyte TopicResource = 2;

    private readonly LoadOptions _load = new()
    {
        Servers = [cluster.AddressOf(1)],
        Topic = name,
        Partitions = 1,
        RecordBytes = 1000,
        BatchBytes = 256 * 1024,
    };

    public string Name => name;

    /// <summary>Creates the topic with all but its last segment in the store only. Returns the local start.</summary>
    public async Task<long> CreateHistoryAsync(TieredOptions options)
    {
        await Create("remote.storage.enable=true", "local.retention.bytes=1", options.SegmentConfig)
            .FillAsync(options.Megabytes);
        return await WaitUntilTieredAsync();
    }

    /// <param name="configs">Pairs such as <c>remote.storage.enable=true</c>.</param>
    public TieredTopic Create(params string[] configs)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = [1] }],
            Configs = [.. configs.Select(static pair => pair.Split('=', 2)).Select(
                static pair => new CreateTopicsRequest.CreatableTopicConfig { Name = pair[0], Value = pair[1] })],
        };
        LoadConnection.Check(
            Call<CreateTopicsResponse>(new CreateTopicsRequest { TimeoutMs = 30_000, Topics = [topic] })
                .Topics[0].ErrorCode);
        new LoadTopic(_load).WaitForLeaders();
        return this;
    }

    /// <summary>Appends random records of 1 kB, as fast as the node takes them.</summary>
    public Task FillAsync(int megabytes) => new ThroughputLoad(_load with { Megabytes = megabytes }).ProduceAsync();

    /// <param name="timestamp">A special timestamp of ListOffsets, such as <see cref="LocalStart"/>.</param>
    public long OffsetAt(long timestamp) => LoadTopic.Retry(() =>
    {
        var found = Call<ListOffsetsResponse>(new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = [new() { Name = name, Partitions = [new() { Timestamp = timestamp }] }],
        }).Topics[0].Partitions[0];
        LoadConnection.Check(found.ErrorCode);
        return found.Offset;
    });

    /// <summary>Waits until only the active segment is local, and returns the local start.</summary>
    /// <remarks>The topic needs a local retention that keeps nothing.</remarks>
    public async Task<long> WaitUntilTieredAsync()
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (Directory.GetFiles(Path.Combine(cluster.DataOf(1), $"{name}-0"), "*.log").Length > 1)
        {
            await Task.Delay(clock.Elapsed.TotalMinutes < 20 ? 50 : throw new TimeoutException($"{name} stays local"));
        }

        return OffsetAt(LocalStart);
    }

    /// <summary>Reads from an offset with one fetch, and returns the next offset and the bytes.</summary>
    public (long Next, long Bytes, long End) Fetch(LoadConnection connection, long offset) =>
        new LoadTopic(_load).Fetch(connection, 0, offset);

    public void Set(string key, string value) => LoadConnection.Check(
        Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = TopicResource,
                    ResourceName = name,
                    Configs = [new() { Name = key, Value = value }],
                },
            ],
        }).Responses[0].ErrorCode);

    private T Call<T>(IApiMessage request)
    {
        using LoadConnection connection = new(BrokerAddress.Parse(cluster.AddressOf(1)));
        return connection.Call<T>(request);
    }
}
