using System.Runtime.InteropServices;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Produce v3-13. New in v5: log start; v7: zstd; v8: record errors; v10: leader hints (KIP-951); v11:
/// TRANSACTION_ABORTABLE; v12 adds partitions to the transaction implicitly (KIP-890); v13: topic ids.</summary>
/// <param name="transactions">Null disables transaction verification.</param>
internal sealed class ProduceHandler(ReplicaManager replicas, TransactionalProduce? transactions = null)
    : IRequestHandler
{
    private const short FirstVersionWithIds = 13;
    private const short AcksAll = -1;

    // Kafka allows this client id to write to internal topics.
    private const string AdminClientId = "__admin_client";

    /// <summary>The schema validation, which is set before the node serves requests. If it is null, no topic validates
    /// schemas.</summary>
    public IRecordValidation? Validation { get; set; }

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var produce = (ProduceRequest)request;
        (ErrorCode error, string? message) = ProduceChecks.CheckRequest(produce, out bool isTransactional);
        if (error != ErrorCode.None)
        {
            return new(Reject(context, produce, error, message));
        }

        var operation = new PendingProduce(replicas, context, produce.Acks, produce.TimeoutMs);

        // The batches that must wait before their append, or null while there are none. If an earlier request of this
        // connection still has waiting batches, all batches of this request wait too, so that they cannot overtake
        // those.
        List<ProduceCandidate>? candidates =
            isTransactional || !context.Connection.ProducesQueued.IsCompleted ? [] : null;
        List<ProduceResponse.TopicProduceResponse> results = operation.Response.Responses;
        results.Capacity = produce.TopicData.Count;
        int slot = 0;
        foreach (ProduceRequest.TopicProduceData topic in RequestTopics.Merge(
            produce.TopicData, static topic => (topic.Name, topic.TopicId), static topic => topic.PartitionData,
            static partition => partition.Index))
        {
            results.Add(Prepare(context, produce, topic, operation, ref slot, ref candidates));
        }

        if (results.Exists(static topic =>
            topic.PartitionResponses.Exists(static result => result.ErrorCode == ErrorCode.UnknownServerError)))
        {
            // An unknown codec before v7 fails the whole request, as in Kafka.
            return new(Reject(context, produce, ErrorCode.UnknownServerError, null));
        }

        context.Work = operation;
        if (candidates is not null)
        {
            return AdmitAsync(context, produce, candidates, operation);
        }

        if (operation.Appends.Count == 0)
        {
            return new(operation.Respond());
        }

        operation.Start();
        context.Batch.AtEnd(static operation => ((PendingProduce)operation!).Write(), operation);
        return new(operation.Task);
    }

    /// <summary>Validates schemas and verifies transactional batches with the coordinator, then appends the batches in
    /// the connection's request order.</summary>
    private async ValueTask<IApiMessage?> AdmitAsync(
        RequestContext context, ProduceRequest produce, List<ProduceCandidate> candidates, PendingProduce operation)
    {
        TaskCompletionSource queued = new();
        Task before = context.Connection.ProducesQueued;
        context.Connection.ProducesQueued = queued.Task;
        try
        {
            await before;
            foreach (ProduceCandidate candidate in candidates.Where(static candidate => candidate.NeedsValidation))
            {
                candidate.Refusal =
                    await Validation!.JudgeAsync(context, candidate.Partition, candidate.Append.Records);
            }

            if (transactions is not null)
            {
                await transactions.AdmitAsync(
                    produce.TransactionalId!, context.Version,
                    [.. candidates.Where(static candidate => candidate.IsTransactional)]);
            }

            foreach (ProduceCandidate candidate in candidates)
            {
                if (candidate.Error == ErrorCode.None)
                {
                    Add(operation, candidate.Partition, candidate.Append, candidate.Slot).Refusal = candidate.Refusal;
                    continue;
                }

                (string topic, int index) = candidate.Partition.TopicPartition;
                replicas.NoteRejected(topic, index, candidate.Append.Records.Span, candidate.Error);
                candidate.Result.ErrorCode = candidate.Error;
                candidate.Result.ErrorMessage = candidate.Message;
            }

            if (operation.Appends.Count > 0)
            {
                operation.Start();
                operation.Write();
            }
        }
        finally
        {
            queued.SetResult();
        }

        return operation.Appends.Count > 0 ? await operation.Task : operation.Respond();
    }

    private ProduceResponse.TopicProduceResponse Prepare(
        RequestContext context,
        ProduceRequest produce,
        ProduceRequest.TopicProduceData topic,
        ProduceOperation operation,
        ref int slot,
        ref List<ProduceCandidate>? candidates)
    {
        var results = new ProduceResponse.TopicProduceResponse { Name = topic.Name, TopicId = topic.TopicId };
        results.PartitionResponses.Capacity = topic.PartitionData.Count;
        bool hasId = context.Version >= FirstVersionWithIds;
        TopicsImage topics = replicas.Image.Topics;
        bool isKnown = hasId
            ? topics.TryGet(topic.TopicId, out TopicImage? image)
            : topics.TryGet(topic.Name, out image);
        foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
        {
            var response = new ProduceResponse.PartitionProduceResponse { Index = data.Index, BaseOffset = -1 };
            results.PartitionResponses.Add(response);
            var name = new TopicPartition(image?.Name ?? topic.Name, data.Index);
            ErrorCode error = !isKnown && hasId
                ? ErrorCode.UnknownTopicId
                : Check(context, produce, image, data);
            Partition? partition = error == ErrorCode.None ? replicas.Get(name) : null;
            response.ErrorCode = error == ErrorCode.None && partition is null ? ErrorCode.NotLeaderOrFollower : error;
            if (error == ErrorCode.None
                && replicas.Image.Mirrors.CheckWritable(partition?.TopicId ?? image!.Id, name.Topic) is { } closed)
            {
                // A mirror or a restore has closed the topic to producers. The append would reject the batch too, but
                // by then the verification could have added the partition to the producer's transaction.
                (response.ErrorCode, response.ErrorMessage) = (ErrorCode.PolicyViolation, closed);
            }
            else if (partition is not null)
            {
                var append = new LeaderAppend(MemoryMarshal.AsMemory(data.Records!.Value));
                bool passes = Validation?.PassesAtOnce(context, partition, append.Records.Span) != false;
                if (passes && candidates is null)
                {
                    Add(operation, partition, append, slot);
                }
                else
                {
                    bool isTransactional = ProduceChecks.IsTransactional(append.Records.Span);
                    (candidates ??= []).Add(
                        new(partition, append, slot, response, isTransactional) { NeedsValidation = !passes });
                }
            }
            else if (hasId || TopicNames.IsValid(topic.Name))
            {
                replicas.NoteRejected(
                    hasId && !isKnown ? topic.TopicId.ToString() : name.Topic, data.Index,
                    data.Records.GetValueOrDefault().Span, response.ErrorCode);
            }

            slot++;
        }

        return results;
    }

    private static PartitionAppend Add(ProduceOperation operation, Partition partition, LeaderAppend write, int slot)
    {
        PartitionAppend append = operation.Add(partition, write, slot);
        append.ExpectedOffset = SchemasTopic.TakeExpectedOffset(partition.TopicPartition.Topic, write.Records);
        return append;
    }

    private static ErrorCode Check(
        RequestContext context, ProduceRequest produce, TopicImage? topic,
        ProduceRequest.PartitionProduceData data)
    {
        if (topic?.Partitions.ContainsKey(data.Index) != true)
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        ErrorCode error = ProduceChecks.CheckRecords(data.Records, context.Version);
        if (error != ErrorCode.None)
        {
            return error;
        }

        if (produce.Acks is < AcksAll or > 1)
        {
            return ErrorCode.InvalidRequiredAcks;
        }

        return TopicNames.IsInternal(topic.Name) && context.ClientId != AdminClientId
            ? ErrorCode.InvalidTopic
            : ErrorCode.None;
    }

    private static ProduceResponse? Reject(
        RequestContext context, ProduceRequest produce, ErrorCode error, string? message) =>
        PendingProduce.Finish(context, produce.Acks, (ProduceResponse)ErrorResponses.Create(produce, error, message));
}
