using System.Text.RegularExpressions;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>JSON conditions that are joined by <c>and</c>, <c>or</c> and parentheses. Thread-safe.</summary>
internal sealed partial class JsonFilter
{
    private const int MaxDepth = 16;

    // Either one condition, or alternatives whose parts must all match.
    private readonly JsonCondition? _condition;
    private readonly List<List<JsonFilter>> _alternatives;

    private JsonFilter(JsonCondition? condition = null) =>
        (_condition, _alternatives) = (condition, condition is null ? [[]] : []);

    public IEnumerable<JsonCondition> Conditions => _condition is null
        ? _alternatives.SelectMany(parts => parts).SelectMany(part => part.Conditions)
        : [_condition];

    /// <summary>The text that was parsed. Empty for a part in parentheses.</summary>
    public string Text { get; private set; } = "";

    /// <summary>True if a condition is <c>$ = null</c>.</summary>
    public bool FindsTombstones { get; private set; }

    /// <summary>True if a condition needs the dates of a schema as text.</summary>
    public bool MayCompareDates { get; private set; }

    /// <param name="index">The <see cref="JsonCondition.Index"/> of the first condition.</param>
    /// <exception cref="FormatException">A part is not a condition, or a parenthesis is not closed.</exception>
    public static JsonFilter Parse(string text, bool ignoresCase = false, int index = 0)
    {
        Stack<JsonFilter> open = new([new JsonFilter()]);
        int start = 0;
        foreach (Match joint in QuotesAndJoints().Matches(text).Where(match => match.Groups["joint"].Success))
        {
            AddPart(open, text.AsSpan(start..joint.Index).Trim(), ignoresCase, index++);
            start = joint.Index + joint.Length;
            if (joint.Groups["or"].Success)
            {
                open.Peek()._alternatives.Add([]);
            }
        }

        AddPart(open, text.AsSpan(start).Trim(), ignoresCase, index);
        JsonFilter filter = open.Count == 1 ? open.Pop() : throw new FormatException("a closing ) is missing");
        filter.MayCompareDates = filter.Conditions.Any(condition => condition.MayCompareDates);
        filter.FindsTombstones = filter.Conditions.Any(condition => condition.FindsTombstones);
        filter.Text = text.Trim();
        return filter;
    }

    /// <param name="seen">Gains the <see cref="Evidence"/> of the document.</param>
    /// <param name="isNeeded">False if other conditions have decided. The call then only collects evidence, and
    /// returns false.</param>
    /// <param name="dated">The document with its dates as text and with Protobuf's short forms, if it has any.</param>
    public bool IsMatch(ReadOnlySpan<byte> json, ref long seen, bool isNeeded = true, byte[]? dated = null)
    {
        if (_condition is not null && isNeeded)
        {
            return _condition.IsMatch(json, ref seen, dated);
        }

        _condition?.Observe(json, ref seen);
        _condition?.Observe(dated, ref seen);
        bool isMatch = false;
        foreach (List<JsonFilter> parts in _alternatives)
        {
            bool allMatch = isNeeded && !isMatch;
            foreach (JsonFilter part in parts)
            {
                allMatch = part.IsMatch(json, ref seen, isNeeded: allMatch, dated);
            }

            isMatch |= allMatch;
        }

        return isMatch;
    }

    private static void AddPart(Stack<JsonFilter> open, ReadOnlySpan<char> part, bool ignoresCase, int index)
    {
        for (; part is ['(', ..]; part = part[1..].TrimStart())
        {
            JsonFilter inner = open.Count <= MaxDepth
                ? new()
                : throw new FormatException($"parentheses are limited to {MaxDepth} levels");
            open.Peek()._alternatives[^1].Add(inner);
            open.Push(inner);
        }

        // A parenthesis that closes nothing belongs to the value.
        List<JsonFilter> parts = open.Peek()._alternatives[^1];
        for (; open.Count > 1 && part is [.., ')']; part = part[..^1].TrimEnd())
        {
            open.Pop();
        }

        parts.Add(new JsonFilter(new JsonCondition(part.ToString(), ignoresCase) { Index = index }));
    }

    // A quote opens a string only at the start of a name or value. After an operator, "and" and "or" are values.
    [GeneratedRegex(
        """(?<=^|[\s.\[(=<>~])(?:"(?:[^"\\]|\\.)*"?|'[^']*'?)|[=<>~]\s*(?:and|or)\b"""
        + """|(?<joint>&&|(?<=\s)(?:and|(?<or>or|\|\|))(?=[\s(]))""",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex QuotesAndJoints();
}
