using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests;

/// <summary>Makes a transaction hang as the late write of an old client does: its coordinator never hears of it.
/// </summary>
internal static class StrayWrite
{
    /// <summary>The broker setting that must be false.</summary>
    public const string Verification = "transaction.partition.verification.enable";

    // From the next version on, a write adds its partition to the transaction.
    private const short Version = 11;

    /// <summary>Writes one transactional record to partition 0. Returns false if the broker rejects it.</summary>
    public static async Task<bool> TrySendAsync(string leader, string topic, long producerId, short epoch = 0)
    {
        using RecordBatchBuilder batch = new(
            new() { ProducerId = producerId, ProducerEpoch = epoch, BaseSequence = 0, IsTransactional = true });
        batch.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, "stray"u8.ToArray());
        ProduceRequest request = new()
        {
            TransactionalId = "stray",
            Acks = -1,
            TimeoutMs = 60_000,
            TopicData = [new() { Name = topic, PartitionData = [new() { Index = 0, Records = batch.Build() }] }],
        };
        using TcpClient client = new();
        await client.ConnectAsync(IPEndPoint.Parse(leader));
        using EncodedFrame frame = RequestFrame.Encode(request, Version, 1, "stray");
        await client.GetStream().WriteAsync(frame.ToArray());

        byte[] length = new byte[sizeof(int)];
        await client.GetStream().ReadExactlyAsync(length);
        byte[] body = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await client.GetStream().ReadExactlyAsync(body);
        var response = (ProduceResponse)ResponseFrame.Decode(body, ApiKey.Produce, Version, 1)!;
        return response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None;
    }
}
