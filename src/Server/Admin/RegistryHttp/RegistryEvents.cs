using KRaftSharp.Broker.Events;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry.Api;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.RegistryHttp;

/// <summary>Turns the result of one request to the registry into events.</summary>
internal sealed class RegistryEvents(AdminCall call, EventLog events)
{
    private static readonly EventPace RefusalPace = new(perPeriod: 1, maxKeys: 100);

    /// <summary>True once the request is known to ask for a change. A lookup that fails gives no event.</summary>
    public bool IsWrite { get; set; }

    public void Tell(RegistryResponse response)
    {
        foreach (var same in response.Changes.GroupBy(static one => (one.Subject, one.Verb)))
        {
            string details = EventText.List([.. same.Select(static one => one.Detail).OfType<string>()]);
            events.Add(
                EventOf(EventKinds.Change, same.Key.Subject, $"{same.Key.Verb} {details}"),
                isApart: same.First().IsRegistration);
        }

        // The event leaves out the registry's own error message, because that can repeat a part of the request's body.
        if (IsWrite && response.Status >= 400)
        {
            TellFailure(response.Status, response.Status == 409 ? "It conflicts with what is registered" : null);
        }
    }

    public void TellFailure(int status, string? cause)
    {
        string request = $"{call.Http.Request.Method} {call.Http.Request.Path}";
        NodeEvent told = status >= 500
            ? EventOf(EventKinds.Refusal, null, $"failed at {request}, and the result is unknown")
            : EventOf(EventKinds.Refusal, null, $"refused {request}");
        told = told with
        {
            Why = cause is null ? $"HTTP {status}" : $"HTTP {status}: {cause}",
            WhatForAuthor = status == 403 ? told.What : null,
        };
        events.Add(told, RefusalPace, $"{status} {told.User} {told.Host} {request}");
    }

    private NodeEvent EventOf(string kind, string? subject, string what) =>
        new NodeEvent(kind, subject is null ? "schema registry" : $"subject {subject}", what)
        {
            Topic = SchemasTopic.Name,
            ShowsSchemas = true,
        }.By(HttpChange.ActorOf(call));
}
