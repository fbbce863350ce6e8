using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The batches of idempotent producers that this broker has just rejected, and that they will send again.
/// </summary>
/// <remarks>A log accepts any sequence from a producer that it does not know. So a producer's second batch could pass
/// where its first was rejected a moment before. The first could then never be written, and librdkafka would report
/// it as delivered (KAFKA-15591). Any thread.</remarks>
internal sealed class RejectedBatches
{
    private const int MaxCount = 10_000;

    // A rejection is remembered for the default of delivery.timeout.ms. A batch that was in flight together with the
    // rejected one does not arrive later than that.
    private const long KeepMs = 120_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<Sender, Rejection> _rejections = [];
    private long _lastEndMs = long.MinValue;

    /// <summary>Remembers a batch if its producer will retry it after this error.</summary>
    /// <param name="topic">The topic's name, or its id as text while the name is unknown.</param>
    public void Add(string topic, int partition, ReadOnlySpan<byte> records, ErrorCode error, long nowMs)
    {
        if (!ErrorCodes.IsRetriable(error) || error == ErrorCode.CorruptMessage
            || !HasSequence(records, out RecordBatchView batch))
        {
            return;
        }

        Sender sender = new(topic, partition, batch.ProducerId, batch.ProducerEpoch);
        lock (_lock)
        {
            if (nowMs >= _lastEndMs || _rejections.Count >= MaxCount)
            {
                _rejections.Clear();
            }

            Rejection latest = new(batch.BaseSequence, nowMs, nowMs + KeepMs, batch.BaseSequence, error);
            _rejections[sender] = Find(sender, nowMs) is { } earlier && earlier.Sequence < batch.BaseSequence
                ? latest with { Sequence = earlier.Sequence, AtMs = earlier.AtMs }
                : latest;
            Volatile.Write(ref _lastEndMs, nowMs + KeepMs);
        }
    }

    /// <summary>Returns true if a batch would overtake an earlier batch of its producer that was rejected and has not
    /// come again. On the partition's strand.</summary>
    /// <remarks>For the retry of the rejected batch itself, this method returns false, and forgets the
    /// rejection.</remarks>
    public bool Overtakes(Partition partition, ReadOnlySpan<byte> records, long nowMs)
    {
        if (nowMs >= Volatile.Read(ref _lastEndMs) || !HasSequence(records, out RecordBatchView batch)
            || partition.Log.KnowsSequence(batch.ProducerId, batch.ProducerEpoch))
        {
            return false;
        }

        (Sender byName, Sender byId) = SendersOf(partition, batch);
        lock (_lock)
        {
            if (Awaited(byName) < batch.BaseSequence || Awaited(byId) < batch.BaseSequence)
            {
                return true;
            }

            _rejections.Remove(byName);
            _rejections.Remove(byId);
            return false;
        }

        // If this replica has skipped records since the rejection, another leader may have taken the batch among them.
        // The producer would then never send it again.
        int? Awaited(Sender sender) =>
            Find(sender, nowMs) is { } found && !(found.AtMs < partition.Log.SkippedAtMs) ? found.Sequence : null;
    }

    /// <summary>Returns the error for a response. A batch that is out of order and follows a rejected one gets the
    /// error of that one, as if its cause had lasted a moment longer.</summary>
    /// <remarks>After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka begins a new epoch in all partitions, and so doubles
    /// each batch that is written but not acknowledged. A batch that comes again without the rejected one does get that
    /// error, because its producer has given up on the other.</remarks>
    public ErrorCode Excuse(PartitionAppend append, ErrorCode error, long nowMs)
    {
        if (error != ErrorCode.OutOfOrderSequenceNumber
            || !HasSequence(append.ToLeaderAppend().Records.Span, out RecordBatchView batch))
        {
            return error;
        }

        (Sender byName, Sender byId) = SendersOf(append.Partition, batch);
        lock (_lock)
        {
            foreach (Sender sender in (ReadOnlySpan<Sender>)[byName, byId])
            {
                if (Find(sender, nowMs) is { } found && found.LatestSequence < batch.BaseSequence)
                {
                    _rejections[sender] = found with { LatestSequence = batch.BaseSequence };
                    return found.LatestError;
                }
            }
        }

        return error;
    }

    private static (Sender ByName, Sender ById) SendersOf(Partition partition, in RecordBatchView batch)
    {
        (string topic, int index) = partition.TopicPartition;
        Sender byName = new(topic, index, batch.ProducerId, batch.ProducerEpoch);
        return (byName, byName with { Topic = partition.TopicId.ToString() });
    }

    // Only clients number their batches. A transaction marker also has a producer id and an epoch, but it is no part of
    // that producer's order: it must neither hold back the next transaction, nor end the wait for a rejected batch.
    private static bool HasSequence(ReadOnlySpan<byte> records, out RecordBatchView batch) =>
        RecordBatchView.TryParse(records, out batch) && batch.HasProducerId && batch.BaseSequence >= 0;

    private Rejection? Find(Sender sender, long nowMs) =>
        _rejections.TryGetValue(sender, out Rejection? found) && nowMs < found.EndMs ? found : null;

    private sealed record Sender(string Topic, int Partition, long ProducerId, short Epoch);

    /// <summary>The lowest of a sender's rejected sequences with its time, and the one that was rejected last.
    /// </summary>
    private sealed record Rejection(int Sequence, long AtMs, long EndMs, int LatestSequence, ErrorCode LatestError);
}
