using System.Buffers.Binary;
using System.Collections.Immutable;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The state of one transactional id: its producer and its current or last transaction.</summary>
internal sealed record TransactionMetadata
{
    public const long NoProducerId = -1;
    public const short NoEpoch = -1;
    public const long NoTimestamp = -1;

    // Our own tagged field of the record, which Kafka 4.4 ignores.
    private const int LastEpochTag = 10_000;

    public required string TransactionalId { get; init; }

    public required long ProducerId { get; init; }

    /// <summary>The producer id that was replaced when its epochs ran out. It identifies a retry that still carries the
    /// old id.</summary>
    public long PreviousProducerId { get; init; } = NoProducerId;

    /// <summary>The producer id to use after this transaction, because the current id has no epochs left.</summary>
    public long NextProducerId { get; init; } = NoProducerId;

    public short ProducerEpoch { get; init; } = NoEpoch;

    /// <summary>The epoch before the last increase, with which the same producer may still retry or recover (KIP-360).
    /// It is <see cref="NoEpoch"/> if a new producer has taken the id.</summary>
    public short LastProducerEpoch { get; init; } = NoEpoch;

    public required int TimeoutMs { get; init; }

    public TransactionStatus Status { get; init; }

    public ImmutableSortedSet<TopicPartition> Partitions { get; init; } = [];

    public long StartTimestampMs { get; init; } = NoTimestamp;

    public long LastUpdateTimestampMs { get; init; } = NoTimestamp;

    /// <summary>2 when the producer gets a new epoch with each transaction (KIP-890), else 0.</summary>
    public short ClientVersion { get; init; }

    public bool IsEpochExhausted => ProducerEpoch >= short.MaxValue - 1;

    public bool IsPrepared => Status is TransactionStatus.PrepareCommit or TransactionStatus.PrepareAbort;

    public bool IsEnded =>
        Status is TransactionStatus.Empty or TransactionStatus.CompleteCommit or TransactionStatus.CompleteAbort;

    public bool BumpsEpoch => ClientVersion >= TransactionRules.EpochBumpVersion;

    public bool Equals(TransactionMetadata? other) => other is not null
        && TransactionalId == other.TransactionalId && ProducerId == other.ProducerId
        && PreviousProducerId == other.PreviousProducerId && NextProducerId == other.NextProducerId
        && ProducerEpoch == other.ProducerEpoch && TimeoutMs == other.TimeoutMs && Status == other.Status
        && StartTimestampMs == other.StartTimestampMs && LastUpdateTimestampMs == other.LastUpdateTimestampMs
        && ClientVersion == other.ClientVersion && Partitions.SetEquals(other.Partitions);

    public override int GetHashCode() => HashCode.Combine(TransactionalId, ProducerId, ProducerEpoch, Status);

    /// <param name="version">The record version. Version 0 omits the fields of transactions v2.</param>
    public TransactionLogValue ToValue(short version) => new()
    {
        ProducerId = ProducerId,
        PreviousProducerId = version > 0 ? PreviousProducerId : NoProducerId,
        NextProducerId = version > 0 ? NextProducerId : NoProducerId,
        ProducerEpoch = ProducerEpoch,
        TransactionTimeoutMs = TimeoutMs,
        TransactionStatus = (sbyte)Status,
        TransactionPartitions = Status == TransactionStatus.Empty ? null :
        [
            .. Partitions.GroupBy(static partition => partition.Topic).Select(
                static topic => new TransactionLogValue.PartitionsSchema
                {
                    Topic = topic.Key,
                    PartitionIds = [.. topic.Select(static partition => partition.Partition)],
                }),
        ],
        TransactionLastUpdateTimestampMs = LastUpdateTimestampMs,
        TransactionStartTimestampMs = StartTimestampMs,
        ClientTransactionVersion = version > 0 ? ClientVersion : (short)0,
        UnknownTags = version > 0 ? LastEpochField() : null,
    };

    public static TransactionMetadata Of(string transactionalId, TransactionLogValue value) => new()
    {
        TransactionalId = transactionalId,
        ProducerId = value.ProducerId,
        PreviousProducerId = value.PreviousProducerId,
        NextProducerId = value.NextProducerId,
        ProducerEpoch = value.ProducerEpoch,
        TimeoutMs = value.TransactionTimeoutMs,
        Status = (TransactionStatus)value.TransactionStatus,
        Partitions = value.TransactionPartitions is not { } topics ? [] :
        [
            .. topics.SelectMany(static topic =>
                topic.PartitionIds.Select(index => new TopicPartition(topic.Topic, index))),
        ],
        StartTimestampMs = value.TransactionStartTimestampMs,
        LastUpdateTimestampMs = value.TransactionLastUpdateTimestampMs,
        ClientVersion = value.ClientTransactionVersion,
        LastProducerEpoch = BinaryPrimitives.TryReadInt16BigEndian(
            TaggedFields.DataOf(value.UnknownTags, LastEpochTag), out short last) ? last : NoEpoch,
    };

    /// <summary>Keeps the last epoch while a producer may still recover with it, so that the next coordinator does
    /// not fence that producer (KAFKA-20357).</summary>
    private TaggedFields? LastEpochField()
    {
        if (LastProducerEpoch == NoEpoch
            || Status is not (TransactionStatus.Empty or TransactionStatus.PrepareAbort
                or TransactionStatus.CompleteAbort))
        {
            return null;
        }

        byte[] bytes = new byte[sizeof(short)];
        BinaryPrimitives.WriteInt16BigEndian(bytes, LastProducerEpoch);
        return new TaggedFields { { LastEpochTag, bytes } };
    }
}
