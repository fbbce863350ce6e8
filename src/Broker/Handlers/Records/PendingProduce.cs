using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>The <see cref="ProduceOperation"/> of a client's Produce request, which also builds the response. Its task
/// completes with that response.</summary>
internal sealed class PendingProduce(ReplicaManager replicas, RequestContext context, short acks, int timeoutMs)
    : ProduceOperation(acks), IPendingWork
{
    private const short FirstVersionWithHints = 10;
    private const short NoAcks = 0;

    /// <summary>The response. The slot of an append is the position of its result here, counted over the partitions of
    /// all topics.</summary>
    public ProduceResponse Response { get; } = new();

    /// <summary>Drops the response for acks=0, where closing the connection is the only way to signal an
    /// error.</summary>
    public static ProduceResponse? Finish(RequestContext context, short acks, ProduceResponse response)
    {
        if (acks != NoAcks)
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

    public void Write()
    {
        replicas.Run(this, timeoutMs);
        if (IsWritten)
        {
            // The records are in the log, so release the receive buffer now, and not after their replication. The next
            // receive then reuses it while it is in the CPU's cache, and slow followers do not keep it in memory.
            context.ReleaseRequest();
        }
    }

    /// <summary>Fills in the results of the appends, which must have been added in the order of their slots.</summary>
    public ProduceResponse? Respond()
    {
        (int slot, int next) = (0, 0);
        foreach (ProduceResponse.TopicProduceResponse topic in Response.Responses)
        {
            foreach (ProduceResponse.PartitionProduceResponse result in topic.PartitionResponses)
            {
                if (next < Appends.Count && Appends[next].Slot == slot)
                {
                    Report(Appends[next++], result);
                }

                if (result.ErrorCode == ErrorCode.NotLeaderOrFollower && context.Version >= FirstVersionWithHints)
                {
                    AddHint(topic, result);
                }

                slot++;
            }
        }

        return Finish(context, RequiredAcks, Response);
    }

    protected override void Complete()
    {
        try
        {
            SetResult(Respond());
        }
        catch (Exception error) when (!Task.IsCompleted)
        {
            SetException(error); // Only this request fails, not the strand that has woken it.
        }
    }

    private void Report(PartitionAppend append, ProduceResponse.PartitionProduceResponse response)
    {
        LogAppendResult result = append.Result;
        if (append is { IsAppended: false, Refusal: { } refusal } && refusal.Error == append.Error)
        {
            result = result with { ErrorMessage = refusal.Message, RecordErrors = refusal.Records };
            response.ErrorMessage = refusal.Message;
            append.Partition.Traffic.SchemaRefused(refusal.Records.Count);
        }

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

    private void AddHint(ProduceResponse.TopicProduceResponse topic, ProduceResponse.PartitionProduceResponse result)
    {
        string name = replicas.Image.Topics.TryGet(topic.TopicId, out TopicImage? image) ? image.Name : topic.Name;
        var hints = new LeaderHints(replicas, context.ListenerName);
        (result.CurrentLeader.LeaderId, result.CurrentLeader.LeaderEpoch) =
            hints.LeaderOf(new TopicPartition(name, result.Index));
        hints.AddEndpoint(
            Response.NodeEndpoints, result.CurrentLeader.LeaderId, static node => node.NodeId,
            static (id, host, port, rack) => new() { NodeId = id, Host = host, Port = port, Rack = rack });
    }
}
