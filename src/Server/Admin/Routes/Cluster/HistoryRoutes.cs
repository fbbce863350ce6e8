using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Routes.Cluster;

/// <summary>Routes for decoded metadata records and the history of topics and partitions.</summary>
internal sealed class HistoryRoutes(AdminServices services)
{
    private const int DefaultRecords = 100;
    private const int MaxRecords = 5000;

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/metadata/records", Right.DescribeCluster,
            "Committed metadata records from an offset, or the newest ones. A node keeps the last 20,000 changes in"
            + " memory.",
            Records)
        {
            Response = AdminJson.Default.IReadOnlyListMetadataRecordData,
            Query =
            [
                new AdminQuery("from", "integer", "The first offset (default: the newest records)."),
                new AdminQuery("limit", "integer", "The number of records (default 100, maximum 5000)."),
                new AdminQuery("decisions", "boolean", "Omit NoOp records."),
                new AdminQuery("type", "string", "Only these record types, separated by commas."),
            ],
        },
        new("GET", "/v1/topics/{topic_name}/story", Right.DescribeReplicas,
            "The last 5000 metadata records of a topic: its creation, settings and partitions.", call => new(Respond(
                call, services.Tail.HistoryOf(services.In(call).Topic(services.Image), MaxRecords))))
        { Response = AdminJson.Default.IReadOnlyListMetadataRecordData },
        new("GET", "/v1/topics/{topic_name}/partitions/{partition_id}/story", Right.DescribeReplicas,
            "The history of a partition: creation, elections, ISR and ELR changes, reassignments.", Story)
        { Response = AdminJson.Default.IReadOnlyListMetadataRecordData },
    ];

    private ValueTask<AdminResponse> Records(AdminCall call)
    {
        int limit = (int)call.QueryLong("limit", DefaultRecords, 1, MaxRecords);
        bool onlyDecisions = call.Flag("decisions");
        string[] types = call.Query("type")?.Split(',') ?? [];
        return new(Respond(call, call.Query("from") is null
            ? services.Tail.Last(limit, onlyDecisions, types)
            : services.Tail.From(call.QueryLong("from", 0), limit, onlyDecisions, types)));
    }

    private ValueTask<AdminResponse> Story(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        int partition = call.RouteInt("partition_id");
        return topic.Partitions.ContainsKey(partition)
            ? new(Respond(call, services.Tail.HistoryOf(topic.Id, partition)))
            : throw AdminHttpException.Of(ErrorCode.UnknownTopicOrPartition, null);
    }

    private AdminResponse Respond(AdminCall call, IReadOnlyList<MetadataEntry> entries)
    {
        IReadOnlyList<MetadataRecordData> views =
            [.. entries.Where(one => one.IsVisibleTo(call.Caller, services.Image.Topics)).Select(one => one.View())];
        return AdminResponse.Ok(views, AdminJson.Default.IReadOnlyListMetadataRecordData);
    }
}
