using System.Runtime.InteropServices;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Produce v3-13. v5 log start; v7 zstd; v8 record errors; v10 leader hints (KIP-951); v11
/// TRANSACTION_ABORTABLE; v12 adds partitions to the transaction implicitly (KIP-890); v13 topic ids.</summary>
/// <param name="transactions">Null disables transaction verification.</param>
internal sealed class ProduceHandler(ReplicaManager replicas, TransactionalProduce? transactions = null)
    : IRequestHandler
{
    private const short FirstVersionWithIds = 13;
    private const short AcksAll = -1;

    // Kafka allows this client id to write to internal topics.
    private const string AdminClientId = "__admin_client";

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var produce = (ProduceRequest)request;
        (ErrorCode error, string? message) = ProduceChecks.CheckRequest(produce, out bool isTransactional);
        if (error != ErrorCode.None)
        {
            return Reject(context, produce, error, message);
        }

        var call = (ProduceCall)(context.Call ??= new ProduceCall(replicas, context, produce));
        List<ProduceCandidate>? candidates = isTransactional ? [] : null;
        foreach (ProduceRequest.TopicProduceData topic in call.Begin())
        {
            Prepare(context, produce, topic, call, candidates);
        }

        if (call.Slots.Exists(static slot => slot.Result.ErrorCode == ErrorCode.UnknownServerError))
        {
            // An unknown codec before v7 fails the whole request, as in Kafka.
            return Reject(context, produce, ErrorCode.UnknownServerError, null);
        }

        return candidates is null ? call.AppendAsync(context.Batch) : AdmitAsync(context, produce, call, candidates);
    }

    /// <summary>Verifies transactional batches with the coordinator, then appends them in the connection's request
    /// order.</summary>
    private async ValueTask<IApiMessage?> AdmitAsync(
        RequestContext context, ProduceRequest produce, ProduceCall call, List<ProduceCandidate> candidates)
    {
        TaskCompletionSource queued = new();
        Task before = context.Connection.ProducesQueued;
        context.Connection.ProducesQueued = queued.Task;
        ValueTask<IApiMessage?> response;
        try
        {
            await before;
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
                    call.Operation.Add(candidate.Partition, candidate.Append, candidate.Slot);
                    continue;
                }

                call.Slots[candidate.Slot].Result.ErrorCode = candidate.Error;
                call.Slots[candidate.Slot].Result.ErrorMessage = candidate.Message;
            }

            response = call.AppendAsync(batch: null);
        }
        finally
        {
            queued.SetResult();
        }

        return await response;
    }

    private void Prepare(
        RequestContext context, ProduceRequest produce, ProduceRequest.TopicProduceData topic, ProduceCall call,
        List<ProduceCandidate>? candidates)
    {
        call.AddTopic(topic);
        bool hasId = context.Version >= FirstVersionWithIds;
        TopicsImage topics = replicas.Image.Topics;
        bool isKnown = hasId
            ? topics.TryGet(topic.TopicId, out TopicImage? image)
            : topics.TryGet(topic.Name, out image);
        foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
        {
            var name = new TopicPartition(image?.Name ?? topic.Name, data.Index);
            int slot = call.Slots.Count;
            ProduceResponse.PartitionProduceResponse response = call.AddSlot(name);
            ErrorCode error = !isKnown && hasId
                ? ErrorCode.UnknownTopicId
                : Check(context, produce, image, data);
            Partition? partition = error == ErrorCode.None ? replicas.Get(name) : null;
            response.ErrorCode = error == ErrorCode.None && partition is null ? ErrorCode.NotLeaderOrFollower : error;
            if (error == ErrorCode.None
                && replicas.Image.Mirrors.CheckWritable(partition?.TopicId ?? image!.Id, name.Topic) is { } closed)
            {
                (response.ErrorCode, response.ErrorMessage) = (ErrorCode.PolicyViolation, closed);
            }
            else if (partition is not null)
            {
                var append = new LeaderAppend(MemoryMarshal.AsMemory(data.Records!.Value));
                if (candidates is null)
                {
                    call.Operation.Add(partition, append, slot).ExpectedOffset =
                        SchemasTopic.TakeExpectedOffset(name.Topic, append.Records);
                }
                else
                {
                    candidates.Add(new ProduceCandidate(
                        partition, append, slot, ProduceChecks.IsTransactional(append.Records.Span)));
                }
            }
            else if (hasId || TopicNames.IsValid(topic.Name))
            {
                replicas.NoteRejected(
                    hasId && !isKnown ? topic.TopicId.ToString() : name.Topic, data.Index,
                    data.Records.GetValueOrDefault().Span, response.ErrorCode);
            }
        }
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

    private static ValueTask<IApiMessage?> Reject(
        RequestContext context, ProduceRequest produce, ErrorCode error, string? message) => new(
        ProduceCall.Finish(context, produce, (ProduceResponse)ErrorResponses.Create(produce, error, message)));
}
