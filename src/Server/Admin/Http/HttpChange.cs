using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network.Requests;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Puts a change that was asked for over HTTP into the cluster's event log, under the name of its caller.
/// </summary>
/// <remarks>Most routes make their change with a Kafka request, which the broker logs as an event. That event must name
/// the HTTP caller and not the node, so this object flows with the request (<see cref="Current"/>). If the request ends
/// without such an event, for example because it was rejected, <see cref="End"/> adds one.</remarks>
internal sealed class HttpChange(AdminCall call, EventLog events)
{
    private static readonly AsyncLocal<HttpChange?> Ambient = new();
    private static readonly EventPace RefusalPace = new(perPeriod: 1, maxKeys: 100);

    // The event is not repeated in the server log, which already has a ChangeLine for the request.
    private static readonly EventPace ChangePace = new(perPeriod: 100, maxKeys: 100) { IsLogged = false };

    /// <summary>The request for which the current code runs, or null.</summary>
    public static HttpChange? Current => Ambient.Value;

    public Actor Actor { get; } = ActorOf(call);

    /// <summary>The details that the route adds to the events of its Kafka requests.</summary>
    public RequestNotes Notes { get; } = new();

    /// <summary>True once a Kafka request or a mirror has added an event for this request.</summary>
    public bool HasTold { get; set; }

    /// <summary>The event of a success, for a route whose Kafka requests do not say what the caller has asked for.
    /// </summary>
    public NodeEvent? Done { get; set; }

    public static Actor ActorOf(AdminCall call) => ActorOf(call.Http, call.Caller.User?.Principal
        ?? (call.Caller.Method == "open" ? AdminCaller.Anonymous : $"Token:{call.Caller.Role}"));

    /// <summary>Returns null for a request that reads, writes records, or logs in.</summary>
    public static HttpChange? Enter(AdminRoute route, AdminCall call, EventLog events)
    {
        Right[] others = [Right.Open, Right.OfRegistry, Right.WriteTopic, Right.ReadTopic];
        return Ambient.Value =
            route.IsChange && !others.Contains(route.Right) && !call.IsDryRun ? new(call, events) : null;
    }

    /// <summary>Adds an event for a wrong password or token. A request that has neither has tried nothing, and gives no
    /// event.</summary>
    public static void TellFailedLogin(HttpContext http, AdminRoute route, EventLog events)
    {
        if (http.Request.Headers.Authorization.Count > 0 || route is { IsChange: true, Role: AdminRole.None })
        {
            Actor sender = ActorOf(http, user: null);
            NodeEvent told = new(EventKinds.Refusal, "admin endpoint", "refused to authenticate") { Why = "HTTP 401" };
            events.Add(told.By(sender), RefusalPace, $"401 {sender.Host} {sender.Client}");
        }
    }

    /// <param name="refusal">Null for a success.</param>
    public void End(AdminHttpException? refusal)
    {
        // A request that another node has passed on already has its event on that node.
        bool isPassedOn = call.Caller is { User: null } or { Method: "open" }
            && call.Http.Request.Headers.ContainsKey(AdminDispatcher.NodeHeader);
        if (isPassedOn)
        {
            return;
        }

        if (refusal is null && Done is { } done)
        {
            events.Add(done.By(Actor));
            return;
        }

        if (HasTold)
        {
            return;
        }

        string? topic = Named("topic_name"), group = Named("group_id") ?? Named("consumer_group_id");
        string subject = (topic, group) switch
        {
            (not null, _) => $"topic {topic}",
            (_, not null) => $"group {group}",
            _ => "cluster",
        };
        string request = $"{call.Http.Request.Method} {call.Http.Request.Path}";
        NodeEvent told = new NodeEvent(EventKinds.Change, subject, $"accepted {request}")
        {
            Topic = topic,
            Group = group,
            NeedsCluster = true,
        }.By(Actor);
        if (refusal is null)
        {
            events.Add(told, ChangePace, request);
            return;
        }

        // Only the messages of these statuses go into the event. Any other can repeat a part of the body, such as a
        // password.
        bool hasSafeMessage = refusal.Status is 403 or 404 or 409 or 412 or 503;
        told = told with
        {
            Kind = EventKinds.Refusal,
            What = $"refused {request}",
            WhatForAuthor = refusal.Status == 403 ? $"refused {request}" : null,
            Why = $"HTTP {refusal.Status}" + (hasSafeMessage ? $": {refusal.Message}" : ""),
        };
        events.Add(told, RefusalPace, $"{refusal.Status} {Actor.User} {Actor.Host} {request}");
    }

    /// <summary>Describes the sender of a request for an event. Its User-Agent takes the place of Kafka's client
    /// id.</summary>
    private static Actor ActorOf(HttpContext http, string? user)
    {
        string agent = EventLog.Cut(http.Request.Headers.UserAgent.ToString())!;
        string client = agent.StartsWith("Mozilla/", StringComparison.Ordinal) ? "console" : $"HTTP {agent}".TrimEnd();
        return new Actor(user, UserLogins.AddressOf(http).ToString(), client);
    }

    private string? Named(string key) => call.Http.Request.RouteValues.ContainsKey(key) ? call.Route(key) : null;
}
