using KRaftSharp.Operations;
using KRaftSharp.Operations.Search.Decoding;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Search.Scanning;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>The validated parameters of a search.</summary>
internal sealed class SearchQuery
{
    private const int MaxConditions = Evidence.MaxParts;
    private const int MaxConditionLength = 4096;

    private readonly AdminCall _call;
    private readonly List<string> _warnings = [];

    /// <exception cref="AdminHttpException">A parameter is invalid.</exception>
    public SearchQuery(AdminCall call, TopicImage topic)
    {
        (_call, Topic) = (call, topic);
        Follows = call.Flag("follow");
        OnlyCounts = call.Flag("count");
        bool isBackward = call.Query("order")?.ToLowerInvariant() switch
        {
            null => !Follows,
            "oldest" => false,
            "newest" when !Follows => true,
            _ => throw AdminHttpException.BadRequest("order must be newest or oldest, and oldest with follow"),
        };
        bool ignoresCase = IgnoresCase;
        (long? fromMs, long? atMs) = (Time("from_ms"), Time("at_ms"));
        PlainFormat? keyFormat = Conditions("key_format", KeyFormatOf, max: 1).FirstOrDefault();
        RecordFilter filter = new(topic.Name)
        {
            Patterns =
            [
                .. Conditions("text", text => new ShownText(text, isRegex: false, ignoresCase)),
                .. Conditions("regex", text => new ShownText(text, isRegex: true, ignoresCase), max: 1),
            ],
            Key = Conditions("key", text => new ShownKey(text, ignoresCase, keyFormat), max: 1).FirstOrDefault(),
            Headers = Conditions("header", text => text.Split('=', 2) is [var name, var value]
                ? (Literal(name), new ShownKey(value, ignoresCase))
                : (Literal(text), null)),
            Fields = JsonConditions(ignoresCase),
            Decoder = new(topic.Name)
            {
                MessagePack = new MessagePackDecoder(call.Budget.Node.Registry.MaxDecodedBytes),
                ShowsMessagePack = call.Flag("msgpack"),
                KeyFormat = keyFormat,
            },
            FromMs = fromMs ?? long.MinValue,
            ToMs = Time("to_ms") ?? long.MaxValue,
        };
        Scan = new ScanOptions(
            filter, isBackward, call.Query("committed") is null || call.Flag("committed"),
            isBackward ? fromMs : atMs ?? fromMs, isBackward ? atMs + 1 : null)
        {
            Owner = call.Budget.Key.Owner,
        };
        (FromOffset, ToOffset) = (Number("from_offset"), Number("to_offset") + 1);
        Limit = call.QueryLong("limit", Follows ? 0 : 100) is > 0 and var limit ? limit : long.MaxValue;
        Preview = (int)call.QueryLong("preview", int.MaxValue, 1, int.MaxValue);
        JsonFilter[] searched = call.Flag("where_fields") ? filter.Fields : [];
        ShownFields =
        [
            .. searched.SelectMany(one => one.Conditions).Concat(Conditions("field", JsonCondition.ParsePath))
                .DistinctBy(one => one.Path),
        ];
        (After, Before) = (Cursor("after"), Cursor("before"));
        Partitions = List("partitions", ',', text => ScanRange.ParseNumber(text) is var n && n < topic.Partitions.Count
            ? (int)n
            : throw new FormatException($"topic {topic.Name} has partitions 0 to {topic.Partitions.Count - 1}"));

        TextPattern Literal(string text) => new(text, isRegex: false, ignoresCase);
    }

    /// <summary>The parameters that leaders receive.</summary>
    public static AdminQuery[] ScanParameters { get; } =
    [
        new("text", "string", "Text in the key, the value or a header. Repeatable."),
        new("regex", "string", "A regular expression for the key, the value or a header."),
        new("ignore_case", "boolean", "Ignore case in text, regex, key, header and the values of where."),
        new("key", "string", "The whole key. In JSON, its spaces and escapes do not count."),
        new("key_format", "string", $"Show and match keys in this form: {string.Join(", ", PlainFormat.Names)}."),
        new("header", "string", "A header: name, or name=value. Repeatable."),
        new("where", "string", "A condition on the JSON value, such as $.total > 100. Repeatable."),
        new("from_ms", "integer", "The lowest timestamp."),
        new("to_ms", "integer", "The highest timestamp."),
        new("at_ms", "integer", "Start at this time instead of an end of the topic."),
        new("committed", "boolean", "Omit aborted records, and stop at an open transaction (default true)."),
        new("raw", "boolean", "Do not decode records by their schemas."),
        new("msgpack", "boolean", "Show keys and values in MessagePack as JSON, and search that text too."),
        new("order", "string", "newest (default) or oldest first."),
        new("follow", "boolean", "Wait for new records. Starts at the end, unless a start or an order is given."),
        AdminQuery.TopicId,
    ];

    public static AdminQuery[] Parameters { get; } =
    [
        .. ScanParameters,
        new("partitions", "string", "Only these partitions, separated by commas."),
        new("from_offset", "integer", "The lowest offset."),
        new("to_offset", "integer", "The highest offset."),
        new("before", "string", "Only records before this cursor."),
        new("after", "string", "Only records after this cursor."),
        new("limit", "integer", "The maximum number of hits (default 100; 0 for all)."),
        new("count", "boolean", "Return no records, only their number in hits. The limit applies."),
        new("preview", "integer", "Shorten keys, values and headers to this number of bytes."),
        new("field", "string", "A path in the JSON value, such as $.data.id, to return in fields. Repeatable."),
        new("where_fields", "boolean", "Return the paths of the where conditions in fields too."),
        new("dates", "boolean", "Return the dates and times of Avro and Protobuf in fields as text."),
    ];

    /// <summary>The parameters of a search in several topics. The others apply to one topic only.</summary>
    public static AdminQuery[] ParametersOfSeveral { get; } =
    [
        new("topic", "string", "A topic, several with commas, or a pattern with * and ?. Repeatable."),
        .. Parameters.Where(one => one.Name is not ("follow" or "topic_id" or "partitions" or "before" or "after")),
    ];

    public TopicImage Topic { get; }

    public ScanOptions Scan { get; private set; }

    public bool Follows { get; }

    public bool IgnoresCase => _call.Flag("ignore_case");

    public bool IsRaw => _call.Flag("raw");

    public bool OnlyCounts { get; }

    public bool HasDatesInFields => _call.Flag("dates");

    /// <summary>A sentence on why <see cref="LoadSchemasAsync"/> has loaded no schemas, or null.</summary>
    public string? WithoutRegistry { get; private set; }

    public bool StartsAtEnd => Follows && (FromOffset ?? Scan.StartMs) is null && _call.Query("order") is null;

    public long? FromOffset { get; }

    /// <summary>The exclusive end.</summary>
    public long? ToOffset { get; }

    /// <summary>True if the offsets or times are limited.</summary>
    public bool HasRange =>
        (FromOffset ?? ToOffset ?? Scan.StartMs ?? Scan.EndMs) is not null || Scan.Filter.ToMs < long.MaxValue;

    /// <summary>Names the conditions that are empty, and the times that are not in milliseconds.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    public long Limit { get; }

    public int Preview { get; }

    /// <summary>The paths whose values each hit lists.</summary>
    public JsonCondition[] ShownFields { get; }

    public int[]? Partitions { get; }

    /// <summary>A cursor: an offset for each partition, or null where none is known.</summary>
    public long?[]? After { get; }

    public long?[]? Before { get; }

    /// <summary>The query string for the leaders.</summary>
    public string Forwarded => string.Concat(
        from parameter in ScanParameters
        from value in _call.Http.Request.Query[parameter.Name]
        select $"{parameter.Name}={Uri.EscapeDataString(value ?? "")}&")
        + $"topic_id={Topic.Id}&seen={Scan.Seen}{(Scan.Filter.Decoder.Schemas is null ? "&raw=true" : "")}";

    /// <summary>Loads the current schemas, if there are any and the caller may read them.</summary>
    public async Task LoadSchemasAsync(AdminServices services)
    {
        WithoutRegistry = services.Image.Topics.ByName.ContainsKey(SchemasTopic.Name) switch
        {
            _ when IsRaw => "The search asks for the stored bytes.",
            false => "This cluster has no schema registry. Unless they are just binary numbers, 'kraftsharp consume "
                + "--decode --registry URL' decodes them by another one.",
            true when !_call.Caller.Allows(AclOperation.Read, AclResourceType.Topic, SchemasTopic.Name) =>
                "To decode them, you need READ on the topic _schemas.",
            true => null,
        };
        RecordDecoder? decoder = WithoutRegistry is null ? await services.Registry.Api.CreateDecoderAsync() : null;
        Scan = Scan with { Filter = Scan.Filter with { Decoder = Scan.Filter.Decoder with { Schemas = decoder } } };
    }

    /// <summary>Passes the <see cref="Evidence"/> so far to the next rounds.</summary>
    public void SetSeen(long seen) => Scan = Scan with { Seen = seen };

    public T[]? List<T>(string name, char separator, Func<string, T> parse) =>
        _call.Query(name)?.Split(separator).Select(text => Parse(name, text, parse)).ToArray();

    private long?[]? Cursor(string name) =>
        List<long?>(name, '.', text => text is "-" ? null : ScanRange.ParseNumber(text));

    private long? Number(string name) =>
        _call.Query(name) is null ? null : Math.Min(_call.QueryLong(name, 0), long.MaxValue - 1);

    private long? Time(string name)
    {
        long? ms = Number(name);
        if (ms is { } given && UnixTime.Mistake(given) is { } mistake)
        {
            _warnings.Add($"{name}={given} is probably not meant: {mistake}.");
        }

        return ms;
    }

    private T[] Conditions<T>(string name, Func<string, T> parse, int max = MaxConditions)
    {
        string[] texts = [.. _call.Http.Request.Query[name].OfType<string>().Where(text => text.Length > 0)];
        if (texts.Length < _call.Http.Request.Query[name].Count)
        {
            _warnings.Add($"An empty '{name}' was ignored.");
        }

        return texts.Length <= max && texts.Sum(text => text.Length) <= MaxConditionLength
            ? Array.ConvertAll(texts, text => Parse(name, text, parse))
            : throw AdminHttpException.BadRequest(
                $"{name} is limited to {max} per search, and to {MaxConditionLength} characters");
    }

    private JsonFilter[] JsonConditions(bool ignoresCase)
    {
        int count = 0;
        return Conditions("where", text =>
        {
            JsonFilter filter = JsonFilter.Parse(text, ignoresCase, count);
            count += filter.Conditions.Count();
            return count <= MaxConditions
                ? filter
                : throw AdminHttpException.BadRequest($"where is limited to {MaxConditions} per search");
        });
    }

    private static PlainFormat KeyFormatOf(string name) =>
        PlainFormat.Find(name) ?? throw new FormatException($"use one of {string.Join(", ", PlainFormat.Names)}");

    private static T Parse<T>(string name, string text, Func<string, T> parse)
    {
        try
        {
            return parse(text);
        }
        catch (FormatException error)
        {
            throw AdminHttpException.BadRequest($"Invalid {name} '{text}': {error.Message}");
        }
    }
}
