using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Server.Waiting;

/// <summary>Reads a range of offsets in each of some partitions with a consumer, and passes each record to a visitor.
/// </summary>
internal static class RecordRanges
{
    // If a range ends with a transaction's marker, no record shows that its end was reached. Only the consumer's
    // position does, so the polls are short.
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(5);

    /// <summary>Returns false to end the read.</summary>
    public delegate bool Visitor(TopicPartition partition, in RecordView record);

    /// <summary>Returns false if the visitor has ended the read.</summary>
    public static async Task<bool> ReadAsync(
        KafkaConsumer consumer, IReadOnlyDictionary<TopicPartition, (long Start, long End)> ranges, Visitor visit,
        CancellationToken cancellation)
    {
        TopicPartition[] partitions = [.. ranges.Where(one => one.Value.Start < one.Value.End).Select(one => one.Key)];
        consumer.Assign(partitions);
        Array.ForEach(partitions, partition => consumer.Seek(partition, ranges[partition].Start));
        while (Array.Exists(partitions, partition => (consumer.Position(partition) ?? -1) < ranges[partition].End))
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTimeout, cancellation);
            foreach (PartitionRecords part in fetched.Partitions)
            {
                foreach (RecordView record in part)
                {
                    if (record.Offset < ranges[part.Partition].End && !visit(part.Partition, record))
                    {
                        return false;
                    }
                }
            }
        }

        return true;
    }
}
