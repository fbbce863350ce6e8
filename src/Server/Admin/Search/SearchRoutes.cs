using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Search.Scanning;
using KRaftSharp.Server.Admin.Services;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Routes that search, browse and follow the records of a topic.</summary>
internal sealed class SearchRoutes(AdminServices services)
{
    private const int MaxConcurrent = 32;
    private const string Lines = "application/x-ndjson";

    private readonly LeaderScans _leaders = new(services);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/topics/{topic_name}/search", Right.ReadTopic,
            "The matching records of all partitions in time order, with progress, as lines of JSON.",
            Limited(SearchAsync)) { Media = Lines, Query = SearchQuery.Parameters },
        new("GET", "/v1/topics/{topic_name}/search/round", Right.ReadTopic,
            "One round of a search in this broker's logs. For calls between nodes.", Limited(RoundAsync))
        {
            Response = SearchJson.Default.ScanResultArray,
            Query =
            [
                .. SearchQuery.ScanParameters,
                new("broker", "integer", "The id of this broker."),
                new("ranges", "string", "The offsets and limits of each partition."),
                new("round_ms", "integer", "The duration of the round."),
                new("seen", "integer", "The fields and headers that earlier rounds have met, as bits."),
            ],
        },
    ];

    private async ValueTask<AdminResponse> SearchAsync(AdminCall call)
    {
        // A misspelled condition would otherwise match everything.
        string[] names = Array.ConvertAll(SearchQuery.Parameters, parameter => parameter.Name);
        if (call.Http.Request.Query.Keys.Except(names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } other)
        {
            throw AdminHttpException.BadRequest($"Unknown parameter {other}. Use {string.Join(", ", names)}");
        }

        SearchQuery query = await call.Budget.RunAsync(() => Parse(call)); // an expression is costly to compile
        HttpResponse response = call.Http.Response;
        response.ContentType = Lines;
        response.Headers.XContentTypeOptions = "nosniff";
        if (HttpMethods.IsGet(call.Http.Request.Method))
        {
            // Turn off Kestrel's minimum data rate, because a reader such as a pager may pause for any time.
            call.Http.Features.Get<IHttpMinResponseDataRateFeature>()?.MinDataRate = null;
            using SearchOutput output = new(response.BodyWriter, query, call.Budget);
            await output.FlushAsync();
            await new SearchRun(services, _leaders, call, query, output).RunAsync();
        }

        return AdminResponse.Written;
    }

    private async ValueTask<AdminResponse> RoundAsync(AdminCall call)
    {
        SearchQuery query = Parse(call);
        ScanRange[] ranges = query.List("ranges", ',', ScanRange.Parse) ?? [];
        if (ranges.Length > SearchRun.MaxRangesPerCall || ranges.Any(range => range.MaxHits > HitMerge.MaxHitsPerRange)
            || ranges.Sum(range => (long)range.MaxBytes) > HitMerge.MaxRoundBytes + PartitionScan.MaxRecordBytes)
        {
            throw AdminHttpException.BadRequest("The ranges exceed the limits of a round");
        }

        // Reject a round that is meant for another broker. If a broker on another machine advertises a loopback
        // address, a call to it arrives at the wrong node.
        int self = services.Node.Config.NodeId;
        int broker = (int)call.QueryLong("broker", self, self, self);
        int roundMs = (int)call.QueryLong("round_ms", 0, 0, SearchRun.MaxRoundMs);
        call.Budget.Memory.Add(ranges.Sum(range => (long)range.MaxBytes));
        query.SetSeen(call.QueryLong("seen", 0));
        await query.LoadSchemasAsync(services);
        return AdminResponse.Ok(
            await _leaders.RunAsync(broker, query, ranges, roundMs, call.Aborted), SearchJson.Default.ScanResultArray);
    }

    private SearchQuery Parse(AdminCall call)
    {
        TopicImage topic = services.In(call).Topic(services.Image);
        return call.Query("topic_id") is { } id && id != topic.Id.ToString()
            ? throw AdminHttpException.Of(ErrorCode.UnknownTopicId, null)
            : new SearchQuery(call, topic);
    }

    private static AdminHandler Limited(AdminHandler handle)
    {
        FairLimit running = new(MaxConcurrent, "searches");
        return call =>
        {
            call.Hold(running);
            return handle(call);
        };
    }
}
