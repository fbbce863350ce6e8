using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Testing.Records;

/// <summary>Reads what a topic holds now. It never waits for an open transaction, which only the test can end.
/// </summary>
internal sealed class TopicReader(KafkaAdmin admin, string topic, bool onlyCommitted)
{
    private static readonly TransactionFilter Ending = new() { States = ["PrepareCommit", "PrepareAbort"] };

    /// <summary>Returns the offsets that a consumer can read.</summary>
    public async Task<Dictionary<TopicPartition, (long Start, long End)>> RangesAsync(CancellationToken cancellation)
    {
        Outcome<TopicView> found = (await admin.Topics.DescribeAsync([topic], cancellation))[topic];
        TopicView view = found.IsOk ? found.Value : throw new KafkaException(found.Error, $"{topic}: {found.Text}");
        TopicPartition[] partitions = [.. view.Partitions.Select(entry => new TopicPartition(topic, entry.Index))];
        Dictionary<TopicPartition, long> starts = await ListAsync(OffsetSpec.Earliest, isStable: false);
        Dictionary<TopicPartition, long> ends = await ListAsync(OffsetSpec.Latest, isStable: false);
        if (onlyCommitted && (await ListAsync(OffsetSpec.Latest, isStable: true)).Any(one => one.Value < ends[one.Key]))
        {
            // A transaction is still open in a partition. A commit returns before its markers are written, so wait for
            // the transactions that are already committing or aborting.
            await Wait.PollAsync(
                async () => (await admin.Transactions.ListAsync(Ending, cancellation)).Count == 0, cancellation);
            ends = await ListAsync(OffsetSpec.Latest, isStable: true);
        }

        return partitions.ToDictionary(partition => partition, partition => (starts[partition], ends[partition]));

        async Task<Dictionary<TopicPartition, long>> ListAsync(OffsetSpec spec, bool isStable) =>
            (await admin.Logs.ListOffsetsAsync(partitions, spec, isStable, cancellation))
                .ToDictionary(one => one.Key, one => one.Value.Value.Offset);
    }

    /// <summary>Returns the records sorted by partition and offset.</summary>
    public static async Task<IReadOnlyList<TestRecord>> ReadAsync(
        KafkaConsumer consumer, Dictionary<TopicPartition, (long Start, long End)> ranges,
        CancellationToken cancellation)
    {
        List<TestRecord> records = [];
        await RecordRanges.ReadAsync(consumer, ranges, Add, cancellation);
        return [.. records.OrderBy(record => record.Partition).ThenBy(record => record.Offset)];

        bool Add(TopicPartition partition, in RecordView record)
        {
            records.Add(new TestRecord(partition.Partition, record));
            return true;
        }
    }
}
