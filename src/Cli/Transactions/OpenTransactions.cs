using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Transactions;

/// <summary>The rules for finding and aborting hanging transactions (KIP-664).</summary>
internal static class OpenTransactions
{
    public static AbortSpec AbortOf(TopicPartition partition, ProducerDescription producer) =>
        new(partition, producer.ProducerId, (short)producer.Epoch, Math.Max(producer.CoordinatorEpoch, 0));

    /// <summary>Returns the hanging transactions: those that are open in a partition, have had no write after
    /// <c>latestMs</c>, and are not tracked by any coordinator.</summary>
    public static async Task<IEnumerable<(TopicPartition Partition, ProducerDescription Producer)>> FindHangingAsync(
        KafkaAdmin admin, IEnumerable<KeyValuePair<TopicPartition, IReadOnlyList<ProducerDescription>>> producers,
        long latestMs, CancellationToken cancellation)
    {
        var open = (
            from found in producers
            from producer in found.Value
            where producer.TransactionStartOffset >= 0 && producer.LastTimestampMs <= latestMs
            select (Partition: found.Key, Producer: producer)).ToList();
        if (open.Count == 0)
        {
            return [];
        }

        TransactionFilter filter = new() { ProducerIds = [.. open.Select(one => one.Producer.ProducerId).Distinct()] };
        IReadOnlyList<TransactionListing> listed = await admin.Transactions.ListAsync(filter, cancellation);
        var described = await admin.Transactions.DescribeAsync(listed.Select(one => one.TransactionalId), cancellation);

        // Fail if a coordinator is unavailable. Its transactions would look hanging, and aborting one of them could
        // break a commit.
        (await admin.Transactions.CheckCoordinatorsAsync(cancellation)).ThrowIfFailed();
        var tracked = (
            from result in described.Values
            where result.Error != ErrorCode.TransactionalIdNotFound
            from partition in result.Value.Partitions
            select (result.Value.ProducerId, partition)).ToHashSet();
        return open.Where(one => !tracked.Contains((one.Producer.ProducerId, one.Partition)));
    }
}
