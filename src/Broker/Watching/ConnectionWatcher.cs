using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Watching.Changes;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Broker.Watching;

/// <summary>Sees every request of one connection with its results, and passes them to the <see cref="NodeWatch"/>: to
/// the events, the table of clients, the counts of errors and the health. So no handler has to report anything itself.
/// A success allocates nothing.</summary>
internal sealed class ConnectionWatcher(NodeWatch watch) : IRequestWatcher, IResultVisitor
{
    private const int MaxRefusalsOfARequest = 10;

    private readonly ErrorNews _news = new();
    private (string Client, string Principal)? _sender;
    private ClientRecord? _client;
    private ConditionCause? _tooOld;
    private bool _isNode;
    private bool _isClosed;

    // The changes of each running request. There can be several, because commits of offsets overlap.
    private Dictionary<RequestContext, PendingChanges>? _changes;
    private Exchange _now;

    public void OnRequest(RequestContext context, IApiMessage request)
    {
        // The client is not identified at ApiVersions. That request comes before the login, so the user is not known
        // yet, and it only brings the name of the software.
        if (request.Key != ApiKey.ApiVersions && _sender != (context.ClientId, context.Principal) && !_isClosed)
        {
            Identify(context);
        }

        if (_tooOld is not null)
        {
            watch.Releases.Report(context, _tooOld);
        }

        // A node sends a change to a broker only for a caller of its admin endpoint. That node has made the event
        // already, with the real user.
        bool isTold = _isNode && context.Connection.Kind == ListenerKind.Broker;
        if (!isTold && watch.Changes.Begin(request, context.ClientId) is { } changes)
        {
            changes.Why = _isNode ? "the cluster needs it" : null;
            (_changes ??= [])[context] = changes;
        }
    }

    public void OnResponse(RequestContext context, IApiMessage request, IApiMessage? response, bool hasFailed)
    {
        PendingChanges? changes = null;
        _changes?.Remove(context, out changes);
        if (changes?.End(response, context.Actor, context.Notes) is { } refusal)
        {
            _client?.NoteError(watch.Events.Stamp(refusal));
        }

        if (_client is null)
        {
            return;
        }

        // Only another broker is exempt from quotas, so this sender is no client. A broker of Apache Kafka can be
        // recognized in no other way.
        if (context.IsExemptFromQuotas && !_isClosed)
        {
            watch.Clients.Leave(_client, isClient: false);
            _client = null;
            return;
        }

        _now = new Exchange(context, request, hasFailed) { Refusals = changes is null ? 0 : MaxRefusalsOfARequest };
        _client.Touch(context.ReceivedAtMs);
        if (context.ThrottledBy is { } quota)
        {
            _client.NoteThrottle(quota, context.ReceivedAtMs);
        }

        response = hasFailed ? Failure(request, context.Version) : response ?? context.Notes?.Unsent;
        (response as IApiResponse)?.VisitResults(this, (request as IOwnedRequest)?.Owner ?? default);
        _now = default;
    }

    public void OnClosed()
    {
        if (!_isClosed && _client is { } client)
        {
            watch.Clients.Leave(client);
        }

        _isClosed = true;
    }

    public void Visit(in ResultPlace place, ErrorCode errorCode, string? message)
    {
        ApiKey api = _now.Request.Key;
        long nowMs = _now.Context.ReceivedAtMs;
        if (errorCode == ErrorCode.None)
        {
            NoteUse(api, place, nowMs);
            _news.OnSuccess(api, place);
            watch.Failures.OnSuccess(api, place, nowMs);
            return;
        }

        watch.CountError(api, errorCode);
        watch.Failures.OnError(_now.Request, place, errorCode, _now.HasFailed);
        if (_now.Refusals < MaxRefusalsOfARequest && _news.IsNews(api, place, errorCode, nowMs))
        {
            _now.Refusals++;
            _client!.NoteError(watch.TellRefusal(_now.Context, _now.Request, new(place, errorCode, message)));
        }
    }

    private static IApiMessage? Failure(IApiMessage request, short version)
    {
        try
        {
            return ErrorResponses.Create(request, ErrorCode.UnknownServerError, version: version);
        }
        catch (NotSupportedException)
        {
            return null;
        }
    }

    private void NoteUse(ApiKey api, in ResultPlace place, long nowMs)
    {
        if (api is ApiKey.Produce or ApiKey.Fetch or ApiKey.ShareFetch && place.Partition is not null)
        {
            // The results of a topic's partitions follow each other, so note the topic only at the first of them.
            if (!ReferenceEquals(place.Topic, _now.Topic) || place.TopicId != _now.TopicId)
            {
                (_now.Topic, _now.TopicId) = (place.Topic, place.TopicId);
                _client!.Use(api == ApiKey.Produce ? UseKind.Write : UseKind.Read, place.Topic, place.TopicId, nowMs);
            }
        }
        else if (api is ApiKey.Heartbeat or ApiKey.SyncGroup or ApiKey.ConsumerGroupHeartbeat
            or ApiKey.ShareGroupHeartbeat or ApiKey.StreamsGroupHeartbeat)
        {
            _client!.Use(UseKind.Group, place.Group, default, nowMs);
        }
    }

    private void Identify(RequestContext context)
    {
        ConnectionContext connection = context.Connection;
        _sender = (context.ClientId, context.Principal);
        _isNode = watch.IsNode(context);
        _tooOld = _isNode ? watch.Releases.Check(context) : null;
        ClientRecord? before = _client;
        _client = _isNode || connection.Kind != ListenerKind.Broker
            ? null
            : watch.Clients.Enter(context.Actor with { Client = EventLog.Cut(context.ClientId)! });
        _client?.Software = connection.ClientSoftwareName == ConnectionContext.UnknownSoftware
            ? ConnectionContext.UnknownSoftware
            : EventLog.Cut($"{connection.ClientSoftwareName} {connection.ClientSoftwareVersion}")!;
        if (before is not null)
        {
            watch.Clients.Leave(before);
        }
    }

    private record struct Exchange(RequestContext Context, IApiMessage Request, bool HasFailed)
    {
        public int Refusals { get; set; }

        public string? Topic { get; set; }

        public Uuid TopicId { get; set; }
    }
}
