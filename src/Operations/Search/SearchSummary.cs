using KRaftSharp.Operations.Search.Matching;

namespace KRaftSharp.Operations.Search;

/// <summary>Words the line in which a search without hits says what it did.</summary>
internal static class SearchSummary
{
    private const int MaxNamedTopics = 20;

    /// <param name="compared">The result of <see cref="Compared"/>.</param>
    public static string Of(IReadOnlyList<string> topics, long records, string? compared)
    {
        string others = topics.Count > MaxNamedTopics ? $" and {topics.Count - MaxNamedTopics} more" : "";
        string names = string.Join(", ", topics.Take(MaxNamedTopics)) + others;
        return $"No hit in {Amounts.Of(records, "record")} of {(topics.Count == 1 ? "topic" : "the topics")} {names}."
            + (compared is null ? "" : $" {compared}");
    }

    /// <summary>Returns the sentences on what a search compares, or null if it has no condition.</summary>
    public static string? Compared(RecordFilter filter, bool ignoresCase)
    {
        string[] parts =
        [
            .. filter.Patterns.Select(pattern => pattern.IsRegex
                ? $"the regular expression '{pattern.Text}' in keys, values and headers"
                : $"the text '{pattern.Text}'{OtherForms(pattern.Value, pattern.Forms)} in keys, values and headers"),
            .. OfKey(filter),
            .. filter.Headers.Select(header => $"the header '{header.Name.Text}'" + (header.Value is { } value
                ? $" with the whole value '{value.Text}'{OtherForms(value.Value, value.Forms)}"
                : "")),
            .. filter.Fields.Select(one => $"values with {one.Text}"),
        ];
        string exception = HasUuid(filter) ? ", except in a UUID" : "";
        string letterCase = ignoresCase ? "is ignored" : $"counts{exception}";
        return parts is [] ? null : $"Looked for {string.Join(", and ", parts)}. Letter case {letterCase}.";
    }

    private static bool HasUuid(RecordFilter filter)
    {
        WholeValue?[] values =
        [
            filter.Key?.Value, .. filter.Patterns.Select(pattern => pattern.Value),
            .. filter.Headers.Select(header => header.Value?.Value),
            .. filter.Fields.SelectMany(field => field.Conditions).Select(condition => condition.Uuid),
        ];
        return Array.Exists(values, value => value is { IsTime: false });
    }

    private static string[] OfKey(RecordFilter filter) => (filter.Key, filter.Decoder.KeyFormat) switch
    {
        (null, _) => [],
        ({ } key, null) => [$"the whole key '{key.Text}'{OtherForms(key.Value, key.Forms)}"],
        ({ } key, { } format) => [$"the whole key '{key.Text}' as {format.Name}"],
    };

    private static string OtherForms(WholeValue? value, BinaryForms forms) => value switch
    {
        { IsTime: true } => " (also as the same time in another spelling)",
        not null => " (also as the same UUID in another spelling)",
        null => forms.IsNumber ? " (also as a binary number)" : "",
    };
}
