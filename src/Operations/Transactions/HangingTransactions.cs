using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations.Transactions;

/// <summary>The rule for hanging transactions (KIP-664), which the CLI, the console and the health check share. A
/// transaction hangs if a partition has it open, but no coordinator has that partition in it.</summary>
/// <remarks>To abort a healthy transaction on one partition would break its commit. So the rule fails if it cannot see
/// all coordinators and ids, and does not guess.</remarks>
internal static class HangingTransactions
{
    // No producer is expected to have this id. Only a caller that may describe any id gets a response for it.
    private const string AnyId = "kraftsharp-any-transactional-id";

    /// <param name="open">Transactions that the caller has read from their partitions before this call.</param>
    public static async Task<List<OpenTransaction>> FindAsync(
        ITransactionCluster cluster, IReadOnlyList<OpenTransaction> open)
    {
        List<OpenTransaction> own = await WithoutCopiesAsync(cluster, open);
        if (own.Count == 0)
        {
            return [];
        }

        long[] producers = [.. own.Select(one => one.Producer.ProducerId).Distinct()];
        IReadOnlyList<TransactionListing> listed = await cluster.ListAsync(producers);
        if (producers.Except(listed.Select(one => one.ProducerId)).Any())
        {
            // A listing silently leaves out the ids that the caller may not describe. This call throws for it.
            await cluster.FindPartitionsAsync(AnyId);
        }

        var partitions = await Task.WhenAll(listed.Select(one => cluster.FindPartitionsAsync(one.TransactionalId)));
        HashSet<(long, TopicPartition)> tracked =
        [
            .. from pair in listed.Zip(partitions)
               from partition in pair.Second ?? []
               select (pair.First.ProducerId, partition),
        ];
        return await StillOpenAsync(
            cluster, own.FindAll(one => !tracked.Contains((one.Producer.ProducerId, one.Partition))));
    }

    public static async Task<List<OpenTransaction>> ReadOpenAsync(
        ITransactionCluster cluster, IEnumerable<TopicPartition> partitions)
    {
        IEnumerable<OpenTransaction>[] open = await Task.WhenAll(partitions.Distinct().Select(
            async partition => OpenTransaction.Of(partition, await cluster.DescribeProducersAsync(partition))));
        return [.. open.SelectMany(all => all)];
    }

    // The open transactions of a mirror's or a restore's topic have their coordinator in another cluster.
    private static async Task<List<OpenTransaction>> WithoutCopiesAsync(
        ITransactionCluster cluster, IReadOnlyList<OpenTransaction> open)
    {
        if (open.Count == 0)
        {
            return [];
        }

        TopicCopies copies = await cluster.FindCopiesAsync(open.Select(one => one.Partition.Topic).Distinct());
        return
        [
            .. from one in open
               where copies.MirrorOf(one.Partition.Topic) is null && !copies.IsRestoring(one.Partition.Topic, null)
               select one,
        ];
    }

    // A healthy transaction can end between the response of its partition and that of its coordinator. A coordinator
    // forgets a partition only after the marker is written, so a second read of the partition tells the two apart.
    private static async Task<List<OpenTransaction>> StillOpenAsync(
        ITransactionCluster cluster, List<OpenTransaction> untracked)
    {
        List<OpenTransaction> now = await ReadOpenAsync(cluster, untracked.Select(one => one.Partition));
        return [.. now.IntersectBy(untracked.Select(KeyOf), KeyOf)];

        static (TopicPartition, long) KeyOf(OpenTransaction one) => (one.Partition, one.StartOffset);
    }
}
