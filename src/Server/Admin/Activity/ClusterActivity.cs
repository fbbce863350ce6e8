using System.Text.Json;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Peers;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Activity;

/// <summary>Merges the events and the clients of all nodes, for the CLI and the HTTP routes. It needs no
/// controller.</summary>
internal sealed class ClusterActivity(KafkaNode node, TimeProvider time)
{
    private readonly NodeCalls _calls = new(node, time);

    /// <summary>Answers the tool and the other nodes.</summary>
    public void Serve(OwnHandlers own, NodeSecurity security)
    {
        own.Serve(ListenerKind.Broker, OwnMessages.ClusterActivity, (json, context) =>
            Task.Run(() => RespondAsync(json, context, new LocalFacts(node, security))));
        foreach (ListenerKind kind in Enum.GetValues<ListenerKind>())
        {
            own.Serve(kind, OwnMessages.NodeActivity, (json, _) => Task.Run(() => Parse(json) is { } query
                ? JsonSerializer.SerializeToUtf8Bytes(Local(query), ActivityJson.Default.NodeActivity)
                : null));
        }
    }

    public async Task<EventsData> EventsAsync(ActivityQuery query, ActivityReader reader)
    {
        // The limit counts only the events that the reader may see, and the verdict on a group needs all its events. So
        // the nodes may apply the limit themselves only if no ACLs or words filter the events, and no group is given.
        bool isEarly = !node.Authorizer.IsEnabled && query is { Group: null, Words: null, Limit: > 0 };
        NameFilter words = new(query.Words);
        (NodeActivity[] parts, ActivitySource[] sources) =
            await GatherAsync(query with { WantsClients = false, Limit = isEarly ? query.Limit + 1 : 0 });
        List<NodeEvent> events =
        [
            .. parts.SelectMany(static part => part.Events).Select(reader.View).OfType<NodeEvent>()
                .Where(one => words.Matches(one.Line())).OrderBy(static one => one.TimeMs),
        ];
        int omitted = query.Limit > 0 ? Math.Max(0, events.Count - query.Limit) : 0;
        return new EventsData(events[omitted..], omitted, RebalanceVerdicts.Of(events, time.WallClockMs()), sources);
    }

    public async Task<ClientsData> ClientsAsync(ActivityQuery query, ActivityReader reader)
    {
        // A client's group and its topics are on different nodes, so only the merged clients can be filtered.
        (NodeActivity[] parts, ActivitySource[] sources) =
            await GatherAsync(new ActivityQuery(WantsClients: true, Client: query.Client));
        IEnumerable<ClientReport> clients =
            from one in parts.SelectMany(static part => part.Clients)
            group one by (one.Client, one.User, one.Host) into same
            select reader.View(Merge([.. same])) into seen
            where seen is not null && query.Matches(seen)
            orderby seen.Connections == 0, seen.Client, seen.Host
            select seen;
        return new ClientsData([.. clients], sources);
    }

    private static ActivityQuery? Parse(byte[] json)
    {
        try
        {
            ActivityQuery? query = JsonSerializer.Deserialize(json, ActivityJson.Default.ActivityQuery);
            return query?.After?.Contains(null) == true ? null : query;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static ClientReport Merge(List<ClientReport> same)
    {
        return same.MaxBy(static one => one.LastSeenMs)! with
        {
            Connections = same.Sum(static one => one.Connections),
            Writes = Latest(same.SelectMany(static one => one.Writes)),
            Reads = Latest(same.SelectMany(static one => one.Reads)),
            Groups = Latest(same.SelectMany(static one => one.Groups)),
            Errors = same.Sum(static one => one.Errors),
            LastError = same.Select(static one => one.LastError).MaxBy(static error => error?.TimeMs),
            LastThrottle = same.Select(static one => one.LastThrottle).MaxBy(static throttle => throttle?.TimeMs),
        };

        static ClientUse[] Latest(IEnumerable<ClientUse> uses) =>
            [.. uses.OrderByDescending(static use => use.LastMs).DistinctBy(static use => use.Name)];
    }

    private async Task<byte[]?> RespondAsync(byte[] json, RequestContext context, LocalFacts facts)
    {
        Permissions rights = node.Authorizer.For(new(context.Principal, context.Connection.ClientAddress), "").Silent;
        ActivityReader reader = new(context.Principal, (operation, type, name) => rights.Allows(operation, type, name));
        return Parse(json) switch
        {
            null => null,
            { FactsWithKeys: { } keys } =>
                JsonSerializer.SerializeToUtf8Bytes(facts.For(rights.Caller, keys), ActivityJson.Default.NodeFacts),
            { WantsClients: true } query => JsonSerializer.SerializeToUtf8Bytes(
                await ClientsAsync(query, reader), ActivityJson.Default.ClientsData),
            var query =>
                JsonSerializer.SerializeToUtf8Bytes(await EventsAsync(query, reader), ActivityJson.Default.EventsData),
        };
    }

    private NodeActivity Local(ActivityQuery query)
    {
        if (query.WantsClients)
        {
            return new NodeActivity(0, [], node.Watching.Clients.Report(node.Image.Topics).FindAll(query.Matches));
        }

        (List<NodeEvent> events, long sinceMs) = node.Watching.Events.Read(query.Kinds ?? []);
        return new NodeActivity(
            sinceMs, [.. events.Where(query.Matches).TakeLast(query.Limit > 0 ? query.Limit : int.MaxValue)], []);
    }

    private async Task<(NodeActivity[] Parts, ActivitySource[] Sources)> GatherAsync(ActivityQuery query)
    {
        Reachability reach = await new ReachabilityCheck(node).LookAsync();
        (int Node, NodeActivity? Part, string? Problem)[] answers = await Task.WhenAll(
            from id in _calls.Nodes.Union([reach.Self]).Order()
            where !query.WantsClients || node.Image.Cluster.Broker(id) is not null
            select AskAsync(id, query, reach));
        return (
            [.. answers.Select(static one => one.Part).OfType<NodeActivity>()],
            [.. answers.Select(static one => new ActivitySource(one.Node, one.Part?.SinceMs, one.Problem))]);
    }

    private async Task<(int Node, NodeActivity? Part, string? Problem)> AskAsync(
        int id, ActivityQuery query, Reachability reach)
    {
        if (id == reach.Self)
        {
            return (id, Local(query), null);
        }

        TimeSpan patience = reach.Outage is null && node.Image.Cluster.Broker(id) is not { IsFenced: true }
            ? NodeCalls.Patience
            : NodeCalls.ShortPatience;
        byte[] question = JsonSerializer.SerializeToUtf8Bytes(query, ActivityJson.Default.ActivityQuery);
        (bool hasResponded, NodeActivity? part) = reach.IsUnreachable(id)
            ? default
            : await _calls.AskAsync(
                id, "events", OwnMessages.NodeActivity, question, ActivityJson.Default.NodeActivity, patience);
        string problem = hasResponded ? "runs Apache Kafka" : "does not respond";
        return (id, part, part is null ? problem : null);
    }
}
