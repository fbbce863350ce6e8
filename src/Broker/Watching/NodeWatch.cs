using System.Collections.Concurrent;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Watching.Changes;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Watching;

/// <summary>A node's record of its clients, their changes and their errors. Thread-safe.</summary>
/// <remarks>When an application fails, the reason is often only in the application's own log. Here an operator finds it
/// on the cluster's side, such as a producer that lacks WRITE on a topic. A <see cref="ConnectionWatcher"/> sees each
/// result. Changes and refusals become events (<see cref="ChangeWatch"/>, <see cref="ErrorNews"/>), the
/// <see cref="ClientTable"/> says who uses which topics and groups, and <see cref="ServingFailures"/> reports errors
/// that are the node's fault. See "Events" in docs/operate/monitoring.md.</remarks>
/// <param name="mayBeNode">Returns true if the sender has the permission that nodes need for their requests to each
/// other.</param>
internal sealed class NodeWatch(
    int nodeId, EventLog events, Func<MetadataImage> image, EffectiveConfigs configs, TimeProvider time,
    ConditionBoard conditions, Func<RequestContext, bool> mayBeNode)
{
    private static readonly EventPace RefusalPace = new(perPeriod: 1, maxKeys: 100);
    private static readonly EventPace LoginPace = new(perPeriod: 1, maxKeys: 100) { IsLogged = false };

    private readonly ConcurrentDictionary<(ApiKey Api, ErrorCode Error), long> _errors = new();
    private LeaderAndEpoch _lastLeader;

    public EventLog Events => events;

    public ChangeWatch Changes { get; } = new(events, image, configs);

    public ClientTable Clients { get; } = new(time);

    public ServingFailures Failures { get; } = new(nodeId, image, time, conditions);

    public PeerReleases Releases { get; } = new(conditions);

    /// <summary>The number of errors that clients have got, including those that were not worth an event.</summary>
    public IReadOnlyDictionary<(ApiKey Api, ErrorCode Error), long> Errors => _errors;

    public IRequestWatcher NewWatcher() => new ConnectionWatcher(this);

    /// <summary>True if the sender is another node. Any client can call itself node-1, so its software and its
    /// permissions must fit too.</summary>
    public bool IsNode(RequestContext context) => ClientTraffic.IsNode(context.ClientId)
        && context.Connection.ClientSoftwareName is "kraftsharp" or ConnectionContext.UnknownSoftware
        && mayBeNode(context);

    public void CountError(ApiKey api, ErrorCode error) =>
        _errors.AddOrUpdate((api, error), 1, static (_, count) => count + 1);

    /// <summary>Adds the event of an election that can cost records. One lost disk can cause thousands of them, so they
    /// are kept apart from the other changes.</summary>
    public void OnLoss(string topic, string what) =>
        events.Add(NodeEvent.OfTopic(EventKinds.Change, topic, what), isApart: true);

    /// <summary>Adds an event if this node has become the active controller. Only the winner of an election reports it,
    /// because a node that was down learns of it too late. Call it on the quorum's strand.</summary>
    public void OnLeader(LeaderAndEpoch leader)
    {
        if (leader.IsLeader(nodeId))
        {
            string after = _lastLeader.LeaderId is { } last && last != nodeId ? $", after node {last}" : "";
            events.Add(new NodeEvent(
                EventKinds.Controller, $"node {nodeId}",
                $"became the active controller in epoch {leader.Epoch}{after}"));
        }

        _lastLeader = leader.LeaderId is null ? _lastLeader : leader;
    }

    public void OnLoginFailed(ConnectionContext connection, string reason) => events.Add(
        new NodeEvent(EventKinds.Refusal, $"listener {connection.ListenerName}", "refused to authenticate")
        {
            Why = reason,
        }.By(new Actor(null, connection.ClientHost, connection.ClientId ?? "")),
        LoginPace, $"{connection.ClientHost} {connection.ClientId} {reason}");

    /// <summary>Adds the event of a refused request, and returns it. Repeats with the same client, API, resource and
    /// error are only counted.</summary>
    public NodeEvent TellRefusal(RequestContext context, IApiMessage request, ResponseResult result)
    {
        NodeEvent about = About(request, result.Place, result.Error).By(context.Actor);
        string where = about.Topic is { } topic && result.Place.Partition is { } index ? $" for {topic}-{index}" : "";
        string? cause = CauseOf(context, request, about, result);
        string what = $"refused {request.Key}{where}";

        // A user who lacks a permission may see the event of that refusal. But one who has sent only a topic's id must
        // not learn its name from it.
        bool isForAuthor = Refusals.DeniedType(result.Error) is not null && result.Place.TopicId == default;
        NodeEvent refusal = Refusals.Of(about, result.Error, cause, context.Notes) with
        {
            What = what,
            WhatForAuthor = isForAuthor ? what : null,
        };
        string key = $"{request.Key} {refusal.Error} {about.User} {about.Host} {about.Client} {about.Subject}";
        events.Add(refusal, RefusalPace, key);
        return events.Stamp(refusal);
    }

    private static string? CauseOf(
        RequestContext context, IApiMessage request, NodeEvent about, ResponseResult result) =>
        (request, result.Error) switch
        {
            (JoinGroupRequest join, ErrorCode.InconsistentGroupProtocol) =>
                $"The group's members share none of the assignors that it offers ({join.ProtocolType} protocol): "
                + EventText.List(join.Protocols.ConvertAll(static one => EventLog.Cut(one.Name)!)),
            (JoinGroupRequest join, ErrorCode.InvalidSessionTimeout) =>
                $"session.timeout.ms={join.SessionTimeoutMs} is not between group.min.session.timeout.ms and "
                + "group.max.session.timeout.ms",
            (InitProducerIdRequest init, ErrorCode.InvalidTransactionTimeout) =>
                $"transaction.timeout.ms={init.TransactionTimeoutMs} is not between 1 and transaction.max.timeout.ms",
            _ when about.Topic is { } topic && result.Place.Partition is { } index =>
                context.Notes?.Causes.GetValueOrDefault(new TopicPartition(topic, index)) ?? result.Message,
            _ => result.Message,
        };

    /// <summary>Returns an event with the object of a result, and all the names in it.</summary>
    private NodeEvent About(IApiMessage request, ResultPlace place, ErrorCode error)
    {
        string? key = (request as FindCoordinatorRequest)?.Key is { Length: > 0 } single ? single : place.Name;
        (string? topic, string? group, string? id) = (request, (ConfigResourceType)place.ResourceType) switch
        {
            (FindCoordinatorRequest { KeyType: 0 }, _) => (null, key, null),
            (FindCoordinatorRequest { KeyType: 1 }, _) => (null, null, key),
            (DescribeConfigsRequest, ConfigResourceType.Topic) => (key, null, null),
            (DescribeConfigsRequest, ConfigResourceType.Group) => (null, key, null),
            _ => (ServingFailures.TopicOf(place, image().Topics), Named(place.Group), Named(place.TransactionalId)),
        };
        string subject = (Refusals.DeniedType(error), request.Key) switch
        {
            (AclResourceType.TransactionalId, _) when id is not null => $"transactional id {id}",
            (AclResourceType.Topic, _) or (null, ApiKey.Produce) when topic is not null => $"topic {topic}",
            _ when group is not null => $"group {group}",
            _ when id is not null => $"transactional id {id}",
            _ => topic is null ? "cluster" : $"topic {topic}",
        };
        return new NodeEvent(EventKinds.Refusal, subject, "") { Topic = topic, Group = group, TransactionalId = id };

        static string? Named(string? name) => string.IsNullOrEmpty(name) ? null : name;
    }
}
