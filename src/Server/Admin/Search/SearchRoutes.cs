using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Search.Scanning;
using KRaftSharp.Server.Admin.Services;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Routes that search, browse and follow the records of topics.</summary>
internal sealed class SearchRoutes(AdminServices services)
{
    private const int MaxConcurrent = 32;
    private const int MaxTopicListLength = 4096;
    private const string Lines = "application/x-ndjson";

    private readonly LeaderScans _leaders = new(services);
    private readonly FairLimit _searches = new(MaxConcurrent, "searches");
    private readonly FairLimit _rounds = new(MaxConcurrent, "searches");

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/topics/{topic_name}/search", Right.ReadTopic,
            "The matching records of all partitions in time order, with progress, as lines of JSON.",
            SearchOneAsync) { Media = Lines, Query = SearchQuery.Parameters },
        new("GET", "/v1/search", Right.PerItem,
            "The same for several topics, one after another, with the limit for each. It needs READ on a named topic, "
            + "and a pattern matches only the topics with READ.",
            SearchSeveralAsync) { Media = Lines, Query = SearchQuery.ParametersOfSeveral },
        new("GET", "/v1/topics/{topic_name}/search/round", Right.ReadTopic,
            "One round of a search in this broker's logs.", RoundAsync)
        {
            IsBetweenNodes = true,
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

    private ValueTask<AdminResponse> SearchOneAsync(AdminCall call) =>
        SearchAsync(call, SearchQuery.Parameters, () => [TopicOf(call)]);

    private ValueTask<AdminResponse> SearchSeveralAsync(AdminCall call) =>
        SearchAsync(call, SearchQuery.ParametersOfSeveral, () => TopicsOf(call));

    private async ValueTask<AdminResponse> SearchAsync(
        AdminCall call, AdminQuery[] parameters, Func<TopicImage[]> findTopics)
    {
        call.Hold(_searches);

        // A misspelled condition would otherwise match everything.
        string[] names = Array.ConvertAll(parameters, parameter => parameter.Name);
        if (call.Http.Request.Query.Keys.Except(names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } other)
        {
            throw AdminHttpException.BadRequest($"Unknown parameter {other}. Use {string.Join(", ", names)}");
        }

        TopicImage[] topics = await call.Budget.RunAsync(findTopics);
        SearchQuery first = await ParseAsync(topics[0]);
        HttpResponse response = call.Http.Response;
        response.ContentType = Lines;
        response.Headers.XContentTypeOptions = "nosniff";
        if (HttpMethods.IsGet(call.Http.Request.Method))
        {
            // Turn off Kestrel's minimum data rate, because a reader such as a pager may pause for any time.
            call.Http.Features.Get<IHttpMinResponseDataRateFeature>()?.MinDataRate = null;
            long heldBytes = call.Budget.Memory.Bytes;
            for (int i = 0; i < topics.Length; i++)
            {
                SearchQuery query = i == 0 ? first : await ParseAsync(topics[i]);
                using SearchOutput output = new(response.BodyWriter, query, call.Budget);
                await output.FlushAsync();
                SearchRun run = new(services, _leaders, call, query, output) { TopicsLeft = topics.Length - i - 1 };
                await run.RunAsync();
                call.Budget.Memory.TryResize(heldBytes);
            }
        }

        return AdminResponse.Written;

        // A regular expression is costly to compile.
        async Task<SearchQuery> ParseAsync(TopicImage topic) =>
            await call.Budget.RunAsync(() => new SearchQuery(call, topic));
    }

    private async ValueTask<AdminResponse> RoundAsync(AdminCall call)
    {
        call.Hold(_rounds);
        SearchQuery query = new(call, TopicOf(call));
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

    private TopicImage TopicOf(AdminCall call) => services.In(call).Topic(services.Image);

    private TopicImage[] TopicsOf(AdminCall call)
    {
        string[] names = TopicSelection.Split(call.Http.Request.Query["topic"]);
        if (names.Sum(name => name.Length) is 0 or > MaxTopicListLength)
        {
            throw AdminHttpException.BadRequest(
                $"topic must have names or patterns, with up to {MaxTopicListLength} characters in all");
        }

        MetadataImage image = services.Image;
        return [.. names.SelectMany(NamesOf).Distinct().Select(services.Kafka.Topic)];

        string[] NamesOf(string name)
        {
            if (!TopicSelection.IsPattern(name))
            {
                call.Caller.Require(AclOperation.Read, AclResourceType.Topic, name);
                return [name];
            }

            TurnMeter.Spend((long)name.Length * image.Topics.ByName.Count);
            string[] readable = Array.FindAll(
                TopicSelection.Matching(name, image.Topics.ByName.Keys),
                one => call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, one));
            return readable is [_, ..]
                ? readable
                : throw AdminHttpException.Of(
                    ErrorCode.UnknownTopicOrPartition, $"No topic that you may read matches {name}");
        }
    }
}
