using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network.Requests;
using Microsoft.AspNetCore.Http;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>An administrative HTTP request as the author of events. The Kafka requests that it sends tell their changes
/// in its name. If it sends none, it is an event itself.</summary>
internal sealed class HttpChange(AdminCall call, EventLog events)
{
    private static readonly AsyncLocal<HttpChange?> Ambient = new();
    private static readonly EventPace RefusalPace = new(perPeriod: 1, maxKeys: 100);

    // The log output has a ChangeLine for it.
    private static readonly EventPace ChangePace = new(perPeriod: 100, maxKeys: 100) { IsLogged = false };

    /// <summary>The request for which the current code runs, or null.</summary>
    public static HttpChange? Current => Ambient.Value;

    public Actor Actor { get; } = ActorOf(call);

    /// <summary>The details that the route adds to the events of its Kafka requests.</summary>
    public RequestNotes Notes { get; } = new();

    /// <summary>True once a Kafka request or a mirror has told a change for it.</summary>
    public bool HasTold { get; set; }

    public static Actor ActorOf(AdminCall call) => ActorOf(call.Http, call.Caller.User?.Principal
        ?? (call.Caller.Method == "open" ? AdminCaller.Anonymous : $"Token:{call.Caller.Role}"));

    /// <summary>Returns null for a request that reads, writes records, or logs in.</summary>
    public static HttpChange? Enter(AdminRoute route, AdminCall call, EventLog events)
    {
        Right[] others = [Right.Open, Right.OfRegistry, Right.WriteTopic, Right.ReadTopic];
        return Ambient.Value =
            route.IsChange && !others.Contains(route.Right) && !call.IsDryRun ? new(call, events) : null;
    }

    /// <summary>Tells that a password or a token was wrong. A request without either has tried nothing.</summary>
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
        // A node that passes a request on to another one tells it itself.
        bool isPassedOn = call.Caller is { User: null } or { Method: "open" }
            && call.Http.Request.Headers.ContainsKey(AdminDispatcher.NodeHeader);
        if (HasTold || isPassedOn)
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

        // Any other message can repeat a part of the body, such as a password.
        told = told with
        {
            Kind = EventKinds.Refusal,
            What = $"refused {request}",
            WhatForAuthor = refusal.Status == 403 ? $"refused {request}" : null,
            Why = $"HTTP {refusal.Status}" + (refusal.Status is 403 or 404 or 409 or 503 ? $": {refusal.Message}" : ""),
        };
        events.Add(told, RefusalPace, $"{refusal.Status} {Actor.User} {Actor.Host} {request}");
    }

    /// <summary>The User-Agent stands for the client id.</summary>
    private static Actor ActorOf(HttpContext http, string? user)
    {
        string agent = EventLog.Cut(http.Request.Headers.UserAgent.ToString())!;
        string client = agent.StartsWith("Mozilla/", StringComparison.Ordinal) ? "console" : $"HTTP {agent}".TrimEnd();
        return new Actor(user, UserLogins.AddressOf(http).ToString(), client);
    }

    private string? Named(string key) => call.Http.Request.RouteValues.ContainsKey(key) ? call.Route(key) : null;
}
