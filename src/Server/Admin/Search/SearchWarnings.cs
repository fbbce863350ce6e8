using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Server.Admin.Search.Scanning;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Names the records that a search could not read, and the parts of it that had no effect, from the
/// <see cref="Evidence"/> of its rounds.</summary>
/// <param name="hasRange">True if the caller has limited the offsets or times.</param>
/// <param name="isContinued">True after a cursor. Another page may then have had the fields that this one lacks.
/// </param>
internal sealed partial class SearchWarnings(RecordFilter filter, bool hasRange, bool isContinued)
{
    private readonly UnreadRecords _unreadable = new(places =>
        $"The JSON conditions skipped values that they cannot read, as at {places}. They need an object or array in "
        + "JSON, in MessagePack, or decoded by a schema of this cluster.");

    private readonly Dictionary<string, UnreadRecords> _undecodedByCause = [];
    private bool _hasHits;
    private (int Partition, SeenKey Key)? _similar;

    /// <summary>True if the caller has asked for the stored bytes.</summary>
    public bool IsRaw { get; init; }

    /// <summary>Tells whether a text is the name of another topic that the caller may read.</summary>
    public Func<string, bool> IsOtherTopic { get; init; } = _ => false;

    /// <summary>The facts that no further round needs to look for.</summary>
    public long Seen { get; private set; } = isContinued ? Evidence.All : 0;

    /// <param name="withoutRegistry">The reason why the search does not use the registry, or null if it does.</param>
    public void Add(ScanResult result, string? withoutRegistry = null)
    {
        Seen |= result.Seen;
        _hasHits |= result.Hits.Count > 0;
        _unreadable.Add(result.Partition, result.UnreadableOffset);
        _similar ??= result.SimilarKey is { } key ? (result.Partition, key) : null;
        if (result.UndecodedOffset is not null && !IsRaw)
        {
            string cause = withoutRegistry ?? (result.IsRegistryDown
                ? "The schema registry's topic _schemas could not be read. Search again when it has a leader."
                : "This cluster's registry lacks their schema, or they do not fit it. If the keys are binary UUIDs, "
                    + "some only look like that: name their form (--key-format).");
            _undecodedByCause.TryAdd(cause, new(places =>
                $"Records that seem to have a schema were searched only as bytes, as at {places}. {cause}"));
            _undecodedByCause[cause].Add(result.Partition, result.UndecodedOffset);
        }
    }

    /// <param name="isComplete">True if the whole range was scanned, and no more records are awaited.</param>
    /// <param name="isScanning">True if further rounds follow, which may still give each condition an effect.</param>
    public IEnumerable<string> Describe(bool isComplete, bool isScanning = false) =>
    [
        .. _undecodedByCause.Values.Append(_unreadable).SelectMany(one => one.Describe(isScanning)),
        .. isScanning ? [] : OfConditions(isComplete),
    ];

    private IEnumerable<string> OfConditions(bool isComplete)
    {
        string none = isComplete ? "No searched record" : "So far, no searched record";
        IEnumerable<string?> warnings = Has(Evidence.Record)
            ? filter.Patterns.Select(OfText).Concat(OfKeyAndHeaders(none)).Concat(OfFields(none))
            : [OfEmptyRange(isComplete)];
        return warnings.OfType<string>().Distinct();
    }

    private bool Has(long facts) => Evidence.Has(Seen, facts);

    private string? OfEmptyRange(bool isComplete) => (hasRange && isComplete) switch
    {
        _ when filter.FromMs > filter.ToMs => "The time range ends before it starts, so nothing was searched.",
        true => "The given range of offsets or times has no records, so nothing was searched.",
        false => null,
    };

    private string? OfText(ShownText pattern) => pattern.Text switch
    {
        _ when _hasHits || isContinued => null,
        "null" or "$ = null" =>
            $"'{pattern.Text}' was searched as text. To list tombstones, give the JSON condition '$ = null' (--where).",
        var text when IsOtherTopic(text) =>
            $"'{text}' was searched as text, but it is also the name of a topic. To search several topics, name each "
            + "of them (--topic).",
        var text when LikeCondition().IsMatch(text) =>
            $"'{text}' was searched as text. To compare a field, give it as a JSON condition (--where).",
        var text when !pattern.IsRegex && LikeRegex().IsMatch(text) =>
            $"'{text}' was searched as literal text. Alternatives and wildcards need a regular expression (--regex).",
        _ => null,
    };

    private IEnumerable<string?> OfKeyAndHeaders(string none) => filter.Headers
        .Select((header, i) => Has(Evidence.Header(i)) ? null : $"{none} has a header named '{header.Name.Text}'.")
        .Prepend(OfKey(none));

    private string? OfKey(string none) => filter.Key?.Text switch
    {
        null => null,
        _ when !Has(Evidence.Key) => $"{none} has a key.",
        _ when _hasHits || isContinued => null,
        var key when _similar is var (partition, similar) =>
            $"The key at offset {similar.Offset} of partition {partition} is {similar.Text}. "
            + (JsonEscapes.LooksLikeJson(Encoding.UTF8.GetBytes(similar.Text))
                ? $"It has {key} in a field. To find its records, give that whole key."
                : $"Its bytes are also the number {key}. If the keys are numbers, name their form (--key-format)."),
        var key when LikeRegex().IsMatch(key.Replace(',', '|')) =>
            $"'{key}' was searched as one exact key. Alternatives and wildcards need a regular expression (--regex).",
        _ => null,
    };

    private IEnumerable<string?> OfFields(string none)
    {
        // If no record has met the other conditions, the JSON conditions were never applied. The result is then empty
        // whatever they say, so they get no warning.
        JsonFilter[] applied = Has(Evidence.Candidate) ? filter.Fields : [];
        bool hasOthers = filter.Key is not null || filter.Patterns.Length + filter.Headers.Length > 0;
        foreach (JsonCondition condition in applied.SelectMany(one => one.Conditions))
        {
            yield return OfField(condition, hasOthers ? $"{none} with the given text, key or header" : none);
        }
    }

    private string? OfField(JsonCondition condition, string none)
    {
        if (!Has(Evidence.Field(condition.Index)))
        {
            return $"{none} has the field {condition.Path}." + (condition.Path == $"$.{condition.Text}"
                ? $" A word alone names a field. To compare with it, write $.FIELD = {condition.Text}."
                : "");
        }

        return condition switch
        {
            _ when Has(Evidence.Comparable(condition.Index)) => null,
            { HasAmbiguousValue: true } => $"In {condition.Text}, the value was compared as literal text, not as a "
                + "number, date, list, pattern or field. Write a number like 1000.5 and a date like 2026-03-15, and "
                + "join whole conditions with 'or'.",
            _ => $"{none} has {condition.ComparedType} in {condition.Path}, "
                + $"so {condition.Text} compares different types.",
        };
    }

    // Recognizes a search text that was probably meant as a JSON condition. If it does not begin with $, spaces must
    // surround the operator, because name=value is common in plain text.
    [GeneratedRegex(@"^[\s(]*(\$[.\[]|[\w.]+ ([=!<>]=|[=<>~]) \S)")]
    private static partial Regex LikeCondition();

    [GeneratedRegex(@"\.\*|\\d|^\*?[\w-]+\*$|^[\w-]+((\|| or | OR )[\w-]+)+$")]
    private static partial Regex LikeRegex();
}
