using System.Text.Json.Serialization;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Server.Admin.Json;

/// <summary>A query for events or clients. The CLI, the HTTP routes and the calls between nodes share it.</summary>
/// <param name="Kinds">None means all.</param>
/// <param name="Limit">The number of the newest events. 0 means all.</param>
internal sealed record ActivityQuery(
    bool WantsClients = false, string? Topic = null, string? Group = null, string? Client = null,
    string[]? Kinds = null,
    long SinceMs = 0, int Limit = 0, NodeCursor[]? After = null)
{
    /// <summary>Asks for the <see cref="NodeFacts"/> about the caller and these broker keys, in place of events.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? FactsWithKeys { get; init; }

    /// <summary>The words that an event's line must contain. Only the node that merges the events applies them, after
    /// it has removed what the reader may not see.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Words { get; init; }

    // The steps of one balance would fill any list, so only a query that narrows the events gets them.
    private bool IncludesSteps => Kinds is [_, ..] || (Topic ?? Client ?? Words) is not null;

    public bool Matches(NodeEvent one) => one.TimeMs >= SinceMs && (one.Kind != EventKinds.Balance || IncludesSteps)
        && Is(Topic, one.Topic) && Is(Group, one.Group) && (Is(Client, one.Client) || Is(Client, one.WaitedFor))
        && !(After ?? []).Any(cursor => cursor.Node == one.Node && cursor.Id >= one.Id);

    // A client also matches by the topic or group of its last error. A client that is always refused has never used the
    // topic, but it is the one that an operator looks for.
    public bool Matches(ClientReport one) => one.LastSeenMs >= SinceMs && Is(Client, one.Client)
        && (Is(Topic, one.LastError?.Topic) || one.Writes.Concat(one.Reads).Any(use => use.Name == Topic))
        && (Is(Group, one.LastError?.Group) || one.Groups.Any(use => Is(Group, use.Name)));

    private static bool Is(string? wanted, string? name) => wanted is null || EventLog.Cut(wanted) == name;
}

/// <summary>The last event of a node that a reader has.</summary>
internal sealed record NodeCursor(int Node, long Id);

/// <summary>One node's answer to an <see cref="ActivityQuery"/>, before any reader's rights apply.</summary>
internal sealed record NodeActivity(
    long SinceMs, IReadOnlyList<NodeEvent> Events, IReadOnlyList<ClientReport> Clients);

/// <summary>The status of one node in a report.</summary>
/// <param name="SinceMs">The time from which its history is complete.</param>
/// <param name="Problem">Why it has contributed nothing, or null.</param>
internal sealed record ActivitySource(int Node, long? SinceMs, string? Problem);

/// <summary>The judgement of a group that rebalances again and again.</summary>
/// <param name="Cause">One of <see cref="GroupCauses"/>.</param>
internal sealed record GroupVerdict(string Group, string Cause, string Text, string Remedy);

/// <summary>The events of all nodes, oldest first.</summary>
/// <param name="Omitted">The older events that the limit has left out, at least.</param>
internal sealed record EventsData(
    IReadOnlyList<NodeEvent> Events, int Omitted, IReadOnlyList<GroupVerdict> Verdicts,
    IReadOnlyList<ActivitySource> Nodes);

/// <summary>The clients of all nodes.</summary>
internal sealed record ClientsData(IReadOnlyList<ClientReport> Clients, IReadOnlyList<ActivitySource> Nodes)
{
    /// <summary>Returns the ids of the clients that have written in the last minute, by topic.</summary>
    public ILookup<string, string> RecentWriters(DateTimeOffset now) => (
        from client in Clients
        from use in client.Writes
        where use.LastMs >= now.AddMinutes(-1).ToUnixTimeMilliseconds()
        select (Topic: use.Name, client.Client)).ToLookup(one => one.Topic, one => one.Client);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ActivityQuery))]
[JsonSerializable(typeof(NodeActivity))]
[JsonSerializable(typeof(NodeEvent[]))]
[JsonSerializable(typeof(EventsData))]
[JsonSerializable(typeof(ClientsData))]
[JsonSerializable(typeof(NodeFacts))]
[JsonSerializable(typeof(ValidationQuery))]
[JsonSerializable(typeof(ValidationFindings))]
internal sealed partial class ActivityJson : JsonSerializerContext;
