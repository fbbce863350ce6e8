using KRaftSharp.Broker.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Verifies the transactional batches of a Produce request with the transaction coordinator, before they are
/// appended. <see cref="PartitionVerifier"/> explains why (KIP-890).</summary>
internal sealed class TransactionalProduce(PartitionVerifier verifier)
{
    /// <summary>Sets an error on each rejected candidate and a verification token on the others.</summary>
    public async Task AdmitAsync(
        string transactionalId, short produceVersion, IReadOnlyList<ProduceCandidate> candidates)
    {
        if (candidates.Count == 0)
        {
            return;
        }

        (long producerId, short epoch) = ProducerOf(candidates[0]);
        if (candidates.Any(candidate => ProducerOf(candidate) != (producerId, epoch)))
        {
            Reject(candidates, ErrorCode.InvalidProducerIdMapping);
            return;
        }

        bool adds = PartitionVerifier.Adds(produceVersion);
        if (!verifier.IsNeeded(adds))
        {
            return;
        }

        List<ProduceCandidate> open = [];
        foreach (ProduceCandidate candidate in candidates)
        {
            if (!candidate.Partition.View.IsLeader)
            {
                // Reject the batch here, and do not leave that to the append. The replica may lead by then, and would
                // refuse the unverified batch with an error that ends the transaction.
                candidate.Error = ErrorCode.NotLeaderOrFollower;
                continue;
            }

            if (await StartAsync(candidate, producerId, epoch, adds) is not { } token)
            {
                candidate.Error = ErrorCode.InvalidProducerEpoch;
                continue;
            }

            candidate.Append = candidate.Append with { IsVerificationRequired = true, Verification = token };
            if (token != 0)
            {
                open.Add(candidate);
            }
        }

        if (open.Count == 0)
        {
            return;
        }

        PartitionErrors result = await verifier.CheckAsync(
            new TransactionalProducerId(transactionalId, producerId, epoch),
            [.. open.Select(static candidate => candidate.Partition.TopicPartition)],
            adds,
            PartitionVerifier.SupportsAbortable(produceVersion));
        Dictionary<TopicPartition, ErrorCode> errors = [];
        foreach ((TopicPartition partition, ErrorCode error) in result.Errors)
        {
            errors[partition] = error;
        }

        foreach (ProduceCandidate candidate in open)
        {
            (candidate.Error, candidate.Message) =
                PartitionVerifier.ForProduce(errors[candidate.Partition.TopicPartition], adds);
        }
    }

    private static void Reject(IReadOnlyList<ProduceCandidate> candidates, ErrorCode error)
    {
        foreach (ProduceCandidate candidate in candidates)
        {
            candidate.Error = error;
        }
    }

    private static (long ProducerId, short Epoch) ProducerOf(ProduceCandidate candidate) =>
        RecordBatchView.TryParse(candidate.Append.Records.Span, out RecordBatchView batch)
            ? (batch.ProducerId, batch.ProducerEpoch)
            : default;

    private static Task<long?> StartAsync(ProduceCandidate candidate, long producerId, short epoch, bool adds)
    {
        int sequence = RecordBatchView.TryParse(candidate.Append.Records.Span, out RecordBatchView batch)
            ? batch.BaseSequence
            : RecordBatchLayout.NoSequence;
        return PartitionVerifier.StartAsync(candidate.Partition, producerId, epoch, sequence, adds);
    }
}
