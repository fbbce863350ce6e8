using KRaftSharp.Broker.Events;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Activity;

/// <summary>Routes for the events and the clients of all nodes.</summary>
internal sealed class ActivityRoutes(AdminServices services)
{
    private const int DefaultLimit = 100;

    private static readonly AdminQuery[] Filters =
    [
        new("topic", "string", "Only those of this topic."),
        new("group", "string", "Only those of this group."),
        new("client", "string", "Only those with this client id."),
        new("since", "integer", "Only those from this Unix time in milliseconds on."),
    ];

    private readonly ClusterActivity _activity = new(services.Node, services.Time);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/activity/events", Right.PerItem,
            "What has happened on all nodes, why, and who did it, as far as the caller may describe it.",
            async call => AdminResponse.Ok(
                await _activity.EventsAsync(QueryOf(call), ReaderOf(call)), ActivityJson.Default.EventsData))
        {
            Response = ActivityJson.Default.EventsData,
            Query =
            [
                .. Filters,
                new("kind", "string", $"Only these kinds, separated by commas: {string.Join(", ", EventKinds.All)}."),
                new("filter", "string", "Only those that contain all these words, in any case. * stands for any text."),
                new("limit", "integer", $"The number of the newest events (default {DefaultLimit}; 0 for all)."),
            ],
        },
        new("GET", "/v1/activity/clients", Right.PerItem,
            "The clients of all brokers, with their libraries, their topics and their last errors.",
            async call => AdminResponse.Ok(
                await _activity.ClientsAsync(QueryOf(call), ReaderOf(call)), ActivityJson.Default.ClientsData))
        { Response = ActivityJson.Default.ClientsData, Query = Filters },
    ];

    /// <summary>Returns the recent writers of a topic, as far as the caller may see them.</summary>
    public async Task<IEnumerable<string>> WritersAsync(AdminCall call, string topic) =>
        (await _activity.ClientsAsync(new(Topic: topic), ReaderOf(call)))
            .RecentWriters(services.Time.GetUtcNow())[topic];

    private static ActivityReader ReaderOf(AdminCall call) => new(call.Caller.User?.Principal, call.Caller.Allows);

    private static ActivityQuery QueryOf(AdminCall call)
    {
        string[]? kinds = call.Query("kind")?.Split(',');
        return kinds?.Except(EventKinds.All).FirstOrDefault() is { } unknown
            ? throw AdminHttpException.BadRequest(
                $"kind must be one of {string.Join(", ", EventKinds.All)}, not {unknown}")
            : new ActivityQuery(
                Topic: call.Query("topic"), Group: call.Query("group"), Client: call.Query("client"), Kinds: kinds,
                SinceMs: call.QueryLong("since", 0), Limit: (int)call.QueryLong("limit", DefaultLimit, max: 1_000_000))
            {
                Words = call.Query("filter"),
            };
    }
}
