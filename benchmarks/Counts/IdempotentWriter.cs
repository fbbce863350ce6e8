using System.Text;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>An idempotent producer with acks=all, which sends the same requests in each run.</summary>
internal sealed class IdempotentWriter(LoadConnection leader, CountedLoad load)
{
    private readonly int[] _sequences = new int[load.Partitions];
    private readonly long _producerId = LoadTopic.Retry(() =>
    {
        var response = leader.Call<InitProducerIdResponse>(new InitProducerIdRequest { TransactionalId = null });
        LoadConnection.Check(response.ErrorCode);
        return response.ProducerId;
    });

    private int _batches;

    /// <summary>The records that were acknowledged.</summary>
    public long Records { get; private set; }

    public void Write()
    {
        var response = leader.Call<ProduceResponse>(new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 30_000,
            TopicData =
                [new() { Name = load.Name, PartitionData = [.. Enumerable.Range(0, load.Batches).Select(NextBatch)] }],
        });
        response.Responses[0].PartitionResponses.ForEach(partition => LoadConnection.Check(partition.ErrorCode));
        Records += load.Records;
    }

    private ProduceRequest.PartitionProduceData NextBatch(int placeInRequest)
    {
        int partition = load.IsWide ? 0 : _batches++ % load.Partitions;
        using RecordBatchBuilder builder = new(new RecordBatchOptions
        {
            Compression = load.UsesTls ? CompressionCodec.Lz4 : CompressionCodec.None,
            ProducerId = _producerId,
            ProducerEpoch = 0,
            BaseSequence = _sequences[partition],
        });
        for (int record = placeInRequest; record < load.Records; record += load.Batches)
        {
            builder.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, Value(_sequences[partition]++));
        }

        return new() { Index = partition, Records = builder.Build().ToArray() };
    }

    // The text repeats in parts, so it compresses as JSON does.
    private byte[] Value(int sequence)
    {
        StringBuilder text = new();
        for (Random random = new(sequence); text.Length < load.RecordBytes;)
        {
            text.Append("{\"article\":").Append(random.Next()).Append(",\"currency\":\"EUR\"},");
        }

        return Encoding.ASCII.GetBytes(text.ToString(0, load.RecordBytes));
    }
}
