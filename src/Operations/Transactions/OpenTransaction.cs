using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations.Transactions;

/// <summary>A transaction as one partition knows it.</summary>
internal sealed record OpenTransaction(TopicPartition Partition, ProducerDescription Producer)
{
    public long StartOffset => Producer.TransactionStartOffset;

    public static IEnumerable<OpenTransaction> Of(
        TopicPartition partition, IEnumerable<ProducerDescription> producers) =>
        from producer in producers
        where producer.TransactionStartOffset >= 0
        select new OpenTransaction(partition, producer);

    /// <summary>Returns the marker that aborts it without its coordinator.</summary>
    public AbortSpec ToAbort() =>
        new(Partition, Producer.ProducerId, (short)Producer.Epoch, Math.Max(Producer.CoordinatorEpoch, 0));

    /// <summary>Returns the arguments with which the CLI aborts it.</summary>
    public string AbortArguments() =>
        $"transactions abort {Partition.Topic}:{Partition.Partition} --start-offset {StartOffset}";
}
