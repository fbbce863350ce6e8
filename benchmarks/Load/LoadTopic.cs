using System.Diagnostics;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>The topic of a run, and the requests for it.</summary>
/// <remarks>No client library is involved: its batching and backoff would be part of every figure.</remarks>
internal sealed class LoadTopic(LoadOptions options)
{
    private const int ProbeTimeoutMs = 2000;
    private const int BatchOverhead = 61;
    private const int RecordOverhead = 10;

    public int RecordsPerBatch { get; } =
        Math.Max(1, (options.BatchBytes - BatchOverhead) / (options.RecordBytes + RecordOverhead));

    public byte[] Batch => field ??= BuildBatch();

    /// <summary>Repeats a call while it fails with a temporary error, for at most a minute.</summary>
    public static T Retry<T>(Func<T> call)
    {
        Stopwatch time = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                return call();
            }
            catch (Exception error) when (time.Elapsed.TotalMinutes < 1 && error is IOException or SocketException
                or KafkaException { IsRetriable: true } or KafkaException { Code: ErrorCode.InvalidReplicationFactor })
            {
                Thread.Sleep(2);
            }
        }
    }

    public T CallAnyBroker<T>(IApiMessage request)
    {
        using LoadConnection connection = new(
            BrokerAddress.Parse(options.Servers[Random.Shared.Next(options.Servers.Length)]), ProbeTimeoutMs);
        return connection.Call<T>(request);
    }

    /// <summary>Creates the topic unless it exists.</summary>
    public LoadTopic Create() => Retry(() =>
    {
        ErrorCode error = CallAnyBroker<CreateTopicsResponse>(new CreateTopicsRequest
        {
            TimeoutMs = ProbeTimeoutMs / 2,
            Topics =
            [
                new()
                {
                    Name = options.Topic,
                    NumPartitions = options.Partitions,
                    ReplicationFactor = options.Replicas,
                },
            ],
        }).Topics[0].ErrorCode;
        LoadConnection.Check(error == ErrorCode.TopicAlreadyExists ? ErrorCode.None : error);
        return this;
    });

    /// <summary>Returns the partitions in order; fails unless each has a leader.</summary>
    public Partition[] Describe()
    {
        MetadataResponse metadata = CallAnyBroker<MetadataResponse>(
            new MetadataRequest { AllowAutoTopicCreation = false, Topics = [new() { Name = options.Topic }] });
        LoadConnection.Check(metadata.Topics[0].ErrorCode);
        return [.. from partition in metadata.Topics[0].Partitions
                   orderby partition.PartitionIndex
                   let leader = metadata.Brokers.Find(broker => broker.NodeId == partition.LeaderId)
                       ?? throw new KafkaException(ErrorCode.LeaderNotAvailable)
                   select new Partition(
                       partition.PartitionIndex, leader.NodeId, new BrokerAddress(leader.Host, leader.Port),
                       partition.IsrNodes.Count)];
    }

    /// <summary>Waits until every leader serves its partition.</summary>
    public Partition[] WaitForLeaders() => Retry(() => Array.ConvertAll(Describe(), partition =>
    {
        using LoadConnection connection = new(partition.Address);
        return partition with { End = Fetch(connection, partition.Index, offset: 0).End };
    }));

    /// <summary>Sends one batch to partition 0, until it is acknowledged.</summary>
    public void ProduceOnce() => Retry(() => ProduceTo(Describe()[0].Address, ProbeTimeoutMs));

    public LoadTopic ProduceTo(BrokerAddress leader, int timeoutMs)
    {
        using LoadConnection connection = new(leader, timeoutMs);
        connection.Send(EncodeProduce(0));
        connection.ReceiveAcknowledgement();
        return this;
    }

    public byte[] EncodeProduce(int partition) => LoadConnection.Encode(new ProduceRequest
    {
        Acks = options.Acks,
        TimeoutMs = 30_000,
        TopicData = [new() { Name = options.Topic, PartitionData = [new() { Index = partition, Records = Batch }] }],
    });

    /// <summary>Fetches once, and counts the complete batches.</summary>
    public (long Next, long Bytes, long End) Fetch(
        LoadConnection connection, int partition, long offset, int waitMs = 0)
    {
        FetchRequest.FetchPartition wanted = new()
        {
            Partition = partition,
            FetchOffset = offset,
            PartitionMaxBytes = 1 << 20,
        };
        FetchResponse response = connection.Call<FetchResponse>(new FetchRequest
        {
            ReplicaId = -1,
            MaxWaitMs = waitMs,
            MinBytes = 1,
            Topics = [new() { Topic = options.Topic, Partitions = [wanted] }],
        });
        LoadConnection.Check(response.ErrorCode);
        var result = response.Responses is [{ Partitions: [var only] }]
            ? only
            : throw new InvalidDataException("the fetch response is empty; a quota may be throttling this client");
        LoadConnection.Check(result.ErrorCode);
        int bytes = 0;
        while (result.Records is { } records && RecordBatchView.TryParse(records.Span[bytes..], out var batch))
        {
            (offset, bytes) = (batch.NextOffset, bytes + batch.SizeInBytes);
        }

        return (offset, bytes, result.HighWatermark);
    }

    private byte[] BuildBatch()
    {
        using RecordBatchBuilder builder = new();
        byte[] value = new byte[options.RecordBytes];
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        for (int i = 0; i < RecordsPerBatch; i++)
        {
            Random.Shared.NextBytes(value);
            builder.Append(nowMs, null, value);
        }

        return builder.Build().ToArray();
    }

    internal sealed record Partition(int Index, int Leader, BrokerAddress Address, int InSync, long End = 0);
}
