using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Faults;

/// <summary>The purpose of a request, whichever API its protocol uses for it.</summary>
internal enum Traffic
{
    Other,
    Writes,
    Reads,
    Commits,
    Joins,
    Heartbeats,
}

/// <summary>A client's request before its handler has seen it, with the facts by which a <see cref="FaultRule"/>
/// selects requests: its client, its group and its partitions.</summary>
internal sealed class ClientRequest(
    int nodeId, RequestContext context, IApiMessage message, IRequestHandler handler, TopicsImage topics)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private volatile bool _isAbandoned;

    public int NodeId => nodeId;

    public RequestContext Context => context;

    public IApiMessage Message => message;

    public string ClientId => context.ClientId;

    public Traffic Traffic => message switch
    {
        ProduceRequest => Traffic.Writes,
        FetchRequest => Traffic.Reads,
        OffsetCommitRequest or TxnOffsetCommitRequest or ShareAcknowledgeRequest => Traffic.Commits,
        JoinGroupRequest or ConsumerGroupHeartbeatRequest { MemberEpoch: 0 } => Traffic.Joins,
        HeartbeatRequest or ConsumerGroupHeartbeatRequest { MemberEpoch: > 0 } => Traffic.Heartbeats,
        _ => Traffic.Other,
    };

    /// <summary>The group of a commit or a join.</summary>
    public string? Group => message switch
    {
        OffsetCommitRequest commit => commit.GroupId,
        TxnOffsetCommitRequest commit => commit.GroupId,
        ShareAcknowledgeRequest acknowledge => acknowledge.GroupId,
        JoinGroupRequest join => join.GroupId,
        ConsumerGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
        _ => null,
    };

    /// <summary>The partitions that a write, a read or a commit names.</summary>
    public IEnumerable<TopicPartition> Partitions => message switch
    {
        ProduceRequest produce =>
            from topic in produce.TopicData
            from data in topic.PartitionData
            select PartitionOf(topic.Name, topic.TopicId, data.Index),
        FetchRequest fetch =>
            from topic in fetch.Topics
            from data in topic.Partitions
            select PartitionOf(topic.Topic, topic.TopicId, data.Partition),
        ShareAcknowledgeRequest acknowledge =>
            from topic in acknowledge.Topics
            from data in topic.Partitions
            select PartitionOf("", topic.TopicId, data.PartitionIndex),
        _ => Offsets.Select(static one => one.Partition),
    };

    /// <summary>The offsets of a commit.</summary>
    public IEnumerable<(TopicPartition Partition, long Offset)> Offsets => message switch
    {
        OffsetCommitRequest commit =>
            from topic in commit.Topics
            from data in topic.Partitions
            select (PartitionOf(topic.Name, topic.TopicId, data.PartitionIndex), data.CommittedOffset),
        TxnOffsetCommitRequest commit =>
            from topic in commit.Topics
            from data in topic.Partitions
            select (PartitionOf(topic.Name, topic.TopicId, data.PartitionIndex), data.CommittedOffset),
        _ => [],
    };

    /// <summary>Takes a topic by its name or its id, as the version of the request has it.</summary>
    public TopicPartition PartitionOf(string? name, Uuid id, int index) =>
        new(topics.TryGet(id, out TopicImage? topic) ? topic.Name : name ?? "", index);

    public ValueTask<IApiMessage?> RunAsync() => handler.HandleAsync(context, message);

    /// <summary>Closes the connection in the place of a response.</summary>
    public IApiMessage? Close()
    {
        context.CloseConnection();
        return null;
    }

    /// <summary>Waits while a condition holds. Returns false if the client has closed the connection.</summary>
    /// <remarks>It polls, because the condition can belong to another process.</remarks>
    public async Task<bool> WaitWhileAsync(Func<bool> isHeld, TimeProvider time)
    {
        context.OnAbandoned = () => _isAbandoned = true;
        while (!_isAbandoned && isHeld())
        {
            await Task.Delay(PollInterval, time);
        }

        return !_isAbandoned;
    }

    /// <summary>Runs the next step after a wait, or closes the connection if the wait returns false. As in Kafka, the
    /// later requests of the connection wait behind this one. Call it before the handler's first await.</summary>
    public async ValueTask<IApiMessage?> AfterAsync(Task<bool> wait, Func<ValueTask<IApiMessage?>> next)
    {
        context.RunsAlone = true;
        if (!await wait)
        {
            return Close();
        }

        // The wait has ended on another thread. Go back to the connection's strand, the queue that runs its callbacks
        // one at a time, because a handler must begin there.
        TaskCompletionSource<Task<IApiMessage?>> begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        context.Connection.Post!(() => begun.SetResult(BeginAsync()));
        return await await begun.Task;

        async Task<IApiMessage?> BeginAsync() => await next();
    }
}
