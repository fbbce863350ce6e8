using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>Runs the appends of a produce request, and builds its response.</summary>
internal sealed class ProduceCall(ReplicaManager replicas, RequestContext context, ProduceRequest request) : ReusedCall
{
    private const short FirstVersionWithHints = 10;
    private const short NoAcks = 0;

    private readonly ProduceResponse _response = new();
    private readonly Spares<ProduceResponse.TopicProduceResponse> _spareTopics = new();
    private readonly Spares<ProduceResponse.PartitionProduceResponse> _sparePartitions = new();
    private readonly WakeList _wakes = new();
    private Action? _complete;
    private ProduceOperation? _operation;
    private bool _hasMergedTopics;

    public ProduceOperation Operation => _operation!;

    /// <summary>The partitions in the order of the response.</summary>
    public List<(TopicPartition Name, ProduceResponse.PartitionProduceResponse Result)> Slots { get; } = [];

    public override bool IsCompleting => _operation is { HasAllResults: true };

    /// <summary>Drops the response for acks=0, where closing the connection is the only way to signal an
    /// error.</summary>
    public static ProduceResponse? Finish(RequestContext context, ProduceRequest produce, ProduceResponse response)
    {
        if (produce.Acks != NoAcks)
        {
            return response;
        }

        if (HasError(response))
        {
            context.CloseConnection();
        }

        return null;
    }

    /// <summary>Starts an empty <see cref="Operation"/>. Returns the topics of the request, each once.</summary>
    public List<ProduceRequest.TopicProduceData> Begin()
    {
        _operation = new ProduceOperation(request.Acks, _wakes, _complete ??= Complete);
        List<ProduceRequest.TopicProduceData> topics = RequestTopics.Merge(
            request.TopicData, static topic => (topic.Name, topic.TopicId), static topic => topic.PartitionData,
            static partition => partition.Index);
        _hasMergedTopics = topics.Count != request.TopicData.Count;
        return topics;
    }

    public void AddTopic(ProduceRequest.TopicProduceData topic)
    {
        ProduceResponse.TopicProduceResponse results = _spareTopics.Take() ?? new();
        (results.Name, results.TopicId) = (topic.Name, topic.TopicId);
        _response.Responses.Add(results);
    }

    /// <summary>Adds a partition to the last topic.</summary>
    public ProduceResponse.PartitionProduceResponse AddSlot(TopicPartition name)
    {
        ProduceResponse.PartitionProduceResponse result = _sparePartitions.Take() ?? new();
        result.Index = name.Partition;
        result.BaseOffset = result.LogAppendTimeMs = result.LogStartOffset = -1;
        _response.Responses[^1].PartitionResponses.Add(result);
        Slots.Add((name, result));
        return result;
    }

    /// <summary>Writes the appends of the operation, and responds when they can be acknowledged.</summary>
    /// <param name="batch">The receive at whose end to write, or null to write at once.</param>
    public ValueTask<IApiMessage?> AppendAsync(ReceiveBatch? batch)
    {
        if (Operation.Appends.Count == 0)
        {
            return new ValueTask<IApiMessage?>(Respond());
        }

        ValueTask<IApiMessage?> response = NextResponse();
        Operation.Start();
        if (batch is null)
        {
            Write();
        }
        else
        {
            batch.AtEnd(static call => ((ProduceCall)call!).Write(), this);
        }

        return response;
    }

    public override bool TryReset()
    {
        // An error sets fields that AddSlot does not reset. Merged topics share their partitions, so the next request
        // would be decoded twice into one object.
        if (_hasMergedTopics || HasError(_response))
        {
            return false;
        }

        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            topic.PartitionData.ForEach(static partition => partition.Records = null);
        }

        foreach (ProduceResponse.TopicProduceResponse topic in _response.Responses)
        {
            _sparePartitions.Collect(topic.PartitionResponses);
        }

        _spareTopics.Collect(_response.Responses);
        (_response.ThrottleTimeMs, _operation) = (0, null);
        Slots.Clear();
        return true;
    }

    protected override IApiMessage? Respond()
    {
        foreach (PartitionAppend append in Operation.Appends)
        {
            Report(append, Slots[append.Slot].Result);
        }

        if (context.Version >= FirstVersionWithHints)
        {
            AddHints();
        }

        return Finish(context, request, _response);
    }

    private static bool HasError(ProduceResponse response) => response.Responses.Exists(static topic =>
        topic.PartitionResponses.Exists(static partition => partition.ErrorCode != ErrorCode.None));

    private void Write()
    {
        replicas.Run(Operation, request.TimeoutMs);
        if (Operation.IsWritten)
        {
            // The next receive reuses the buffer while it is in the CPU's cache, and slow followers hold no memory.
            context.ReleaseRequest();
        }
    }

    private static void Report(PartitionAppend append, ProduceResponse.PartitionProduceResponse response)
    {
        LogAppendResult result = append.Result;
        response.ErrorCode = append.Error;
        response.BaseOffset = result.BaseOffset;
        response.LogAppendTimeMs = result.LogAppendTimeMs;
        bool isBeforeTheLog = append.Error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge
            or ErrorCode.CorruptMessage or ErrorCode.KafkaStorageError or ErrorCode.NotLeaderOrFollower;
        response.LogStartOffset = isBeforeTheLog ? -1 : result.LogStartOffset;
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

    private void AddHints()
    {
        var hints = new LeaderHints(replicas, context.ListenerName);
        foreach ((TopicPartition name, ProduceResponse.PartitionProduceResponse result) in Slots)
        {
            if (result.ErrorCode == ErrorCode.NotLeaderOrFollower)
            {
                (result.CurrentLeader.LeaderId, result.CurrentLeader.LeaderEpoch) = hints.LeaderOf(name);
                hints.AddEndpoint(
                    _response.NodeEndpoints, result.CurrentLeader.LeaderId, static node => node.NodeId,
                    static (id, host, port, rack) => new() { NodeId = id, Host = host, Port = port, Rack = rack });
            }
        }
    }
}
