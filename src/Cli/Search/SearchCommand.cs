using System.CommandLine;
using System.Text.Json;
using KRaftSharp.Cli.Records;
using KRaftSharp.Cli.Records.Consume;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Search;

namespace KRaftSharp.Cli.Search;

/// <summary><c>search</c>: has the brokers scan topics, and prints the matching records.</summary>
internal sealed class SearchCommand
{
    private readonly SearchedTopics _topics = new();

    private readonly Option<bool> _regex = new("--regex", "-E") { Description = "The text is a regular expression" };

    private readonly Option<bool> _ignoreCase = new("--ignore-case", "-i")
    {
        Description = "Ignore case in the text, key, headers and compared values",
    };

    private readonly Option<string?> _key = new("--key", "-k") { Description = "Only this whole key, such as 42" };
    private readonly Option<string[]> _headers = new("--header", "-H") { Description = "NAME[=VALUE]; repeatable" };

    private readonly Option<string[]> _where = new("--where", "-w")
    {
        Description = "Condition on the JSON value, such as '$.total > 100'; repeatable",
    };

    private readonly Option<int[]> _partitions = new("--partition", "-p")
    {
        Description = "Only this partition; repeatable",
    };

    private readonly Option<string?> _since = new("--since")
    {
        Description = $"Earliest timestamp: {TimeText.Examples}",
    };

    private readonly Option<string?> _until = new("--until") { Description = "Latest timestamp, like --since" };
    private readonly Option<long?> _fromOffset = new("--from-offset") { Description = "Lowest offset" };
    private readonly Option<long?> _toOffset = new("--to-offset") { Description = "Highest offset" };
    private readonly Option<bool> _newest = new("--newest-first") { Description = "Start with the newest record" };
    private readonly Option<bool> _follow = new("--follow") { Description = "At the end, wait for new records" };
    private readonly Option<long?> _max = new("--max-messages", "-n") { Description = "Maximum hits in each topic" };
    private readonly Option<bool> _raw = new("--raw") { Description = "Do not decode records by their schemas" };

    private readonly Option<string> _isolation = new("--isolation-level")
    {
        Description = "read_uncommitted includes open and aborted transactions",
        DefaultValueFactory = _ => "read_committed",
    };

    private readonly PrintOptions _print = new("As for consume: json, hex, msgpack, or text such as '%p %o %k %s\\n'");

    private readonly AdminEndpoints _endpoints = new();

    public static Command Create(ClusterOptions options)
    {
        SearchCommand search = new();
        Command command = new("search", "Find records in topics; the brokers scan them and send only the hits")
        {
            search._topics.Topic, search._topics.Text, search._topics.Topics,
            search._regex, search._ignoreCase, search._key, search._headers, search._where,
            search._partitions, search._since, search._until, search._fromOffset, search._toOffset, search._newest,
            search._follow, search._max, search._raw, search._isolation, search._print.Format, search._print.Skip,
            search._print.KeyFormat, search._endpoints.Urls,
        };
        search._isolation.AcceptOnlyFromAmong("read_committed", "read_uncommitted");
        search._topics.Topic.CompleteWith(Completions.Topics(options));
        return options.AddTo(command).Run(options, search.RunAsync);
    }

    private async Task<int> RunAsync(ToolContext context, CancellationToken cancellation)
    {
        string[] names = _topics.NamesOf(context);
        string query = QueryOf(context);
        bool isSeveral = names is not [var only] || TopicSelection.IsPattern(only);
        Usage.RejectIf(isSeveral && context.Value(_follow), "--follow takes one topic");
        await using RecordPrinter printer = _print.PrinterFor(context, showsTopic: isSeveral);
        await using KafkaAdmin? admin = _endpoints.Given(context).Length > 0 ? null : context.Admin(warns: false);
        string[] topics = await SearchedTopics.ExpandAsync(context, names, cancellation);
        IReadOnlyList<TopicView>? views =
            admin is null ? null : await TopicLookup.FindAsync(admin, topics, cancellation);
        List<SearchStream> streams = [];
        for (int i = 0; i < topics.Length && !context.Configuration.IsOutputClosed(); i++)
        {
            SearchStream stream =
                new(context, printer, topics[i], context.Value(_newest), context.Value(_max) ?? long.MaxValue)
                {
                    ShowsDates = _print.ShowsDates(context),
                    IsOneOfSeveral = isSeveral,
                };

            // Send the topic's id, so that an endpoint of another cluster rejects the search, even if it has a topic of
            // that name.
            string id = views is null ? "" : $"&topic_id={views[i].Id}";
            await SearchAsync(context, admin, stream, query + id, cancellation);
            streams.Add(stream);
        }

        streams.RemoveAll(stream => stream.IsDenied);
        if (streams is [var first, ..] && streams.TrueForAll(stream => stream.Hits == 0))
        {
            context.Warn(SearchSummary.Of(
                streams.ConvertAll(stream => stream.Topic), streams.Sum(stream => stream.Records), first.Compared));
        }

        return 0;
    }

    /// <summary>Searches one topic, at the first endpoint that responds.</summary>
    private async Task SearchAsync(
        ToolContext context, KafkaAdmin? admin, SearchStream stream, string query, CancellationToken cancellation)
    {
        Uri[] given = _endpoints.Given(context);
        List<string> failures = [];
        var urls = admin is null
            ? given.ToAsyncEnumerable()
            : AdminEndpoints.DiscoverAsync(context, admin, cancellation);
        await foreach (Uri url in urls)
        {
            try
            {
                using HttpClient http = AdminEndpoints.Connect(context, url);
                await stream.ReadAsync(http, query, cancellation);
                return;
            }
            catch (Exception error) when (error is HttpRequestException or JsonException or OperationCanceledException)
            {
                stream.Flush();
                cancellation.ThrowIfCancellationRequested();
                failures.Add($"{url.Authority}: {error.GetBaseException().Message}");
            }
        }

        throw new ToolException(
            failures.Count > 0 ? $"the search of '{stream.Topic}' failed at {string.Join("; at ", failures)}"
                : "no broker has an admin endpoint that this machine can reach",
            "search needs a KRaftSharp broker with kraftsharp.admin.listeners; --admin URL gives its address");
    }

    private string QueryOf(ToolContext context)
    {
        string? isolation = context.Config(warns: false).Bind("isolation.level", _isolation)["isolation.level"];
        (string Name, object? Value)[] parameters =
        [
            (context.Value(_regex) ? "regex" : "text", _topics.TextOf(context)), ("key", context.Value(_key)),
            ("key_format", context.Value(_print.KeyFormat)),
            .. (context.Value(_headers) ?? []).Select(header => ("header", (object?)header)),
            .. (context.Value(_where) ?? []).Select(condition => ("where", (object?)condition)),
            ("partitions", string.Join(',', context.Value(_partitions) ?? [])),
            ("from_ms", TimeOf(context.Value(_since))), ("to_ms", TimeOf(context.Value(_until))),
            ("from_offset", context.Value(_fromOffset)), ("to_offset", context.Value(_toOffset)),
            ("order", context.Value(_newest) ? "newest" : "oldest"), ("limit", context.Value(_max) ?? 0),
            ("ignore_case", context.Value(_ignoreCase)), ("follow", context.Value(_follow)),
            ("raw", context.Value(_raw)), ("msgpack", _print.LayoutOf(context) == StoredForm.MessagePack ? true : null),
            ("committed", !"read_uncommitted".Equals(isolation, StringComparison.OrdinalIgnoreCase)),
        ];
        Usage.RejectIf(context.Value(_max) < 1, "--max-messages must be 1 or more");
        Usage.RejectIf(
            context.Value(_follow) && context.Value(_newest), "--follow and --newest-first cannot be combined");
        Usage.RejectIf(context.Value(_key) is "", "--key must not be empty");
        Usage.RejectIf(context.Screen.IsTsv, RecordPrinter.NoTsv);
        return string.Join(
            '&', parameters.Where(one => one.Value is not null).Select(one => $"{one.Name}={TextOf(one.Value)}"));

        long? TimeOf(string? text) => text is null ? null : context.Time(text.TrimStart('@')).ToUnixTimeMilliseconds();

        static string TextOf(object? value) =>
            value is bool ? $"{value}".ToLowerInvariant() : Uri.EscapeDataString($"{value}");
    }
}
