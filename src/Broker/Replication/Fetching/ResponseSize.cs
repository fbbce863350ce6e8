using System.Buffers.Binary;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The amount of records in a fetch response.</summary>
/// <param name="Partitions">The number of partitions with records.</param>
/// <param name="LargestBytes">The most bytes of one partition.</param>
/// <param name="BatchBytes">The size of a typical batch: the first one of the partition with the most bytes.</param>
internal readonly record struct ResponseSize(int Partitions, long Bytes, int LargestBytes, int BatchBytes)
{
    public static ResponseSize Of(FetchResponse response)
    {
        ResponseSize size = default;
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                if (data.Records is { Length: >= RecordBatchLayout.LogOverhead } records)
                {
                    size = size.Add(records.Span);
                }
            }
        }

        return size;
    }

    /// <summary>True if one more batch might have exceeded a limit of the request.</summary>
    public bool IsFull(int maxBytes, int partitionMaxBytes) =>
        IsNear(Bytes, maxBytes) || IsNear(LargestBytes, partitionMaxBytes);

    // Batches differ in size, so the last eighth counts as full in any case.
    private bool IsNear(long bytes, int limit) => bytes + Math.Max(BatchBytes, limit / 8) > limit;

    private ResponseSize Add(ReadOnlySpan<byte> records)
    {
        int batchBytes = records.Length > LargestBytes
            ? RecordBatchLayout.LogOverhead + BinaryPrimitives.ReadInt32BigEndian(records[sizeof(long)..])
            : BatchBytes;
        return new(Partitions + 1, Bytes + records.Length, Math.Max(LargestBytes, records.Length), batchBytes);
    }
}
