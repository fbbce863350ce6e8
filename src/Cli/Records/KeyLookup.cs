using System.Diagnostics;
using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records;

/// <summary>Reads a topic to find the partitions in which a key has a value.</summary>
/// <remarks>A tombstone deletes a key only in its own partition, and a hash cannot tell which one that is. Of six
/// partitions, Java puts <c>alice</c> into 3 and librdkafka into 5, and after partitions were added it can be in two.
/// </remarks>
internal static class KeyLookup
{
    private const string Hint = "with --partition or --partitioner, the tombstone is sent without reading the topic";
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(100);

    /// <exception cref="ToolException">No partition has the key, or one cannot be read.</exception>
    public static async Task<SortedSet<int>> FindAsync(
        ToolContext context, string topic, ReadOnlyMemory<byte> key, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.Admin(warns: false);
        List<TopicPartition> partitions = await TopicLookup.PartitionsAsync(admin, [topic], cancellation);
        try
        {
            return await ReadAsync(context, partitions, key, cancellation) is { Count: > 0 } found
                ? found
                : throw new ToolException($"nothing was sent, because topic '{topic}' has no value for this key", Hint);
        }
        catch (KafkaException error)
        {
            throw new ToolException(
                $"nothing was sent, because the search for the key failed: {error.Message}", Hint, error.Code);
        }
    }

    private static async Task<SortedSet<int>> ReadAsync(
        ToolContext context, List<TopicPartition> partitions, ReadOnlyMemory<byte> key, CancellationToken cancellation)
    {
        ConsumerOptions options = context.Config(warns: false).Ignore("here", "group.id", "enable.auto.commit")
            .Build(ConsumerOptions.FromProperties);
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            options with { OffsetReset = OffsetReset.Earliest, IsolationLevel = IsolationLevel.ReadUncommitted });
        var ends = await consumer.EndOffsetsAsync(partitions, cancellation);
        consumer.Assign(partitions);
        SortedSet<int> found = [];
        using ProgressLine progress = new(context.Configuration);
        Stopwatch idle = Stopwatch.StartNew();
        long total = partitions.Sum(one => ends[one].Offset);
        long done = 0;
        while (done < total)
        {
            using FetchedRecords fetched = await consumer.PollAsync(PollTime, cancellation);
            foreach (PartitionRecords records in fetched.Partitions.Where(one => HasValue(one, key.Span)))
            {
                found.Add(records.Partition.Partition);
            }

            long reached = partitions.Sum(one => Math.Min(consumer.Position(one) ?? 0, ends[one].Offset));
            if (reached > done)
            {
                done = reached;
                idle.Restart();
            }
            else if (idle.Elapsed > options.ApiTimeout)
            {
                throw new KafkaException(
                    ErrorCode.RequestTimedOut, $"gave up waiting for {consumer.WaitReason ?? "records"}");
            }

            if (progress.IsDue)
            {
                progress.Update(done, total, "looking for the key");
            }
        }

        return found;
    }

    private static bool HasValue(PartitionRecords records, ReadOnlySpan<byte> key)
    {
        foreach (RecordView record in records)
        {
            if (record.HasKey && record.HasValue && record.Key.SequenceEqual(key))
            {
                return true;
            }
        }

        return false;
    }
}
