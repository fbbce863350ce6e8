using System.Runtime.InteropServices;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Produce v3-13. v5 log start; v7 zstd; v8 record errors; v10 leader hints (KIP-951); v11
/// TRANSACTION_ABORTABLE; v12 adds partitions to the transaction implicitly (KIP-890); v13 topic ids.</summary>
/// <param name="transactions">Null disables transaction verification.</param>
internal sealed class ProduceHandler(ReplicaManager replicas, TransactionalProduce? transactions = null)
    : IRequestHandler
{
    private const short FirstVersionWithIds = 13;
    private const short FirstVersionWithHints = 10;
    private const short AcksAll = -1;
    private const short NoAcks = 0;

    // Kafka allows this client id to write to internal topics.
    private const string AdminClientId = "__admin_client";

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var produce = (ProduceRequest)request;
        (ErrorCode error, string? message) = ProduceChecks.CheckRequest(produce, out bool isTransactional);
        if (error != ErrorCode.None)
        {
            return Reject(context, produce, error, message);
        }

        var response = new ProduceResponse();
        var operation = new ProduceOperation(produce.Acks);
        List<ProduceCandidate>? candidates = isTransactional ? [] : null;
        List<(TopicPartition, ProduceResponse.PartitionProduceResponse)> slots = [];
        foreach (ProduceRequest.TopicProduceData topic in RequestTopics.Merge(
            produce.TopicData, static topic => (topic.Name, topic.TopicId), static topic => topic.PartitionData,
            static partition => partition.Index))
        {
            response.Responses.Add(Prepare(context, produce, topic, operation, slots, candidates));
        }

        if (slots.Exists(static slot => slot.Item2.ErrorCode == ErrorCode.UnknownServerError))
        {
            // An unknown codec before v7 fails the whole request, as in Kafka.
            return Reject(context, produce, ErrorCode.UnknownServerError, null);
        }

        if (candidates is not null)
        {
            await AdmitAsync(context, produce, candidates, operation, slots);
        }
        else if (operation.Appends.Count > 0)
        {
            operation.Start();
            context.Batch.AtEnd(
                static state =>
                {
                    var (handler, context, operation, timeoutMs) =
                        ((ProduceHandler, RequestContext, ProduceOperation, int))state!;
                    handler.Write(context, operation, timeoutMs);
                },
                (this, context, operation, produce.TimeoutMs));
        }

        if (operation.Appends.Count > 0)
        {
            context.IsCompleting = operation.HasAllResults;
            await operation.Completion;
            foreach (PartitionAppend append in operation.Appends)
            {
                Report(context, append, slots[append.Slot].Item2);
            }
        }

        if (context.Version >= FirstVersionWithHints)
        {
            AddHints(context, response, slots);
        }

        return Finish(context, produce, response);
    }

    /// <summary>Verifies transactional batches with the coordinator, then appends them in the connection's request
    /// order.</summary>
    private async Task AdmitAsync(
        RequestContext context, ProduceRequest produce, List<ProduceCandidate> candidates, ProduceOperation operation,
        List<(TopicPartition, ProduceResponse.PartitionProduceResponse Result)> slots)
    {
        TaskCompletionSource queued = new();
        Task before = context.Connection.ProducesQueued;
        context.Connection.ProducesQueued = queued.Task;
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
                    operation.Add(candidate.Partition, candidate.Append, candidate.Slot);
                    continue;
                }

                (string topic, int index) = candidate.Partition.TopicPartition;
                replicas.NoteRejected(topic, index, candidate.Append.Records.Span, candidate.Error);
                slots[candidate.Slot].Result.ErrorCode = candidate.Error;
                slots[candidate.Slot].Result.ErrorMessage = candidate.Message;
            }

            if (operation.Appends.Count > 0)
            {
                operation.Start();
                Write(context, operation, produce.TimeoutMs);
            }
        }
        finally
        {
            queued.SetResult();
        }
    }

    private void Write(RequestContext context, ProduceOperation operation, int timeoutMs)
    {
        replicas.Run(operation, timeoutMs);
        if (operation.IsWritten)
        {
            // The next receive reuses the buffer while it is in the CPU's cache, and slow followers hold no memory.
            context.ReleaseRequest();
        }
    }

    private ProduceResponse.TopicProduceResponse Prepare(
        RequestContext context,
        ProduceRequest produce,
        ProduceRequest.TopicProduceData topic,
        ProduceOperation operation,
        List<(TopicPartition, ProduceResponse.PartitionProduceResponse)> slots,
        List<ProduceCandidate>? candidates)
    {
        var results = new ProduceResponse.TopicProduceResponse { Name = topic.Name, TopicId = topic.TopicId };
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
                // The partition would refuse too, but only after the batch has added it to a transaction.
                (response.ErrorCode, response.ErrorMessage) = (ErrorCode.PolicyViolation, closed);
            }
            else if (partition is not null)
            {
                var append = new LeaderAppend(MemoryMarshal.AsMemory(data.Records!.Value));
                if (candidates is null)
                {
                    operation.Add(partition, append, slots.Count).ExpectedOffset =
                        SchemasTopic.TakeExpectedOffset(name.Topic, append.Records);
                }
                else
                {
                    candidates.Add(new ProduceCandidate(
                        partition, append, slots.Count, ProduceChecks.IsTransactional(append.Records.Span)));
                }
            }
            else if (hasId || TopicNames.IsValid(topic.Name))
            {
                replicas.NoteRejected(
                    hasId && !isKnown ? topic.TopicId.ToString() : name.Topic, data.Index,
                    data.Records.GetValueOrDefault().Span, response.ErrorCode);
            }

            slots.Add((name, response));
        }

        return results;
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

    private static void Report(
        RequestContext context, PartitionAppend append, ProduceResponse.PartitionProduceResponse response)
    {
        LogAppendResult result = append.Result;
        if ((result.RecordErrors is [var first, ..] ? first.Message : result.ErrorMessage) is { } cause)
        {
            context.NewNote().Causes[append.Partition.TopicPartition] = cause;
        }

        response.ErrorCode = append.Error;
        response.BaseOffset = result.BaseOffset;
        response.LogAppendTimeMs = result.LogAppendTimeMs;
        bool isBeforeTheLog = append.Error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge
            or ErrorCode.CorruptMessage or ErrorCode.KafkaStorageError or ErrorCode.NotLeaderOrFollower;
        response.LogStartOffset = isBeforeTheLog ? -1 : result.LogStartOffset;
        if (append is { Error: ErrorCode.KafkaStorageError, IsAppended: false })
        {
            response.ErrorMessage = append.Partition.Space.Reason;
        }

        if (result.RecordErrors is { Count: > 0 } errors)
        {
            response.ErrorMessage = result.ErrorMessage;
            foreach (var record in errors)
            {
                response.RecordErrors.Add(new ProduceResponse.BatchIndexAndErrorMessage
                {
                    BatchIndex = record.BatchIndex,
                    BatchIndexErrorMessage = record.Message,
                });
            }
        }
    }

    private void AddHints(
        RequestContext context, ProduceResponse response,
        List<(TopicPartition, ProduceResponse.PartitionProduceResponse)> slots)
    {
        var hints = new LeaderHints(replicas, context.ListenerName);
        foreach ((TopicPartition name, ProduceResponse.PartitionProduceResponse result) in slots)
        {
            if (result.ErrorCode == ErrorCode.NotLeaderOrFollower)
            {
                (result.CurrentLeader.LeaderId, result.CurrentLeader.LeaderEpoch) = hints.LeaderOf(name);
                hints.AddEndpoint(
                    response.NodeEndpoints, result.CurrentLeader.LeaderId, static node => node.NodeId,
                    static (id, host, port, rack) => new() { NodeId = id, Host = host, Port = port, Rack = rack });
            }
        }
    }

    private static ProduceResponse? Reject(
        RequestContext context, ProduceRequest produce, ErrorCode error, string? message) =>
        Finish(context, produce, (ProduceResponse)ErrorResponses.Create(produce, error, message));

    /// <summary>Drops the response for acks=0, where closing the connection is the only way to signal an
    /// error.</summary>
    private static ProduceResponse? Finish(RequestContext context, ProduceRequest produce, ProduceResponse response)
    {
        if (produce.Acks != NoAcks)
        {
            return response;
        }

        if (response.Responses.Exists(topic =>
            topic.PartitionResponses.Exists(partition => partition.ErrorCode != ErrorCode.None)))
        {
            context.CloseConnection();
        }

        context.NewNote().Unsent = response;
        return null;
    }
}
