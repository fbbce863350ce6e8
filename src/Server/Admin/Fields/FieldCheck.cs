using System.Text;
using System.Text.Json;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Fields;

/// <summary>Decides for all routes what happens to a field of a request that the route does not read.</summary>
/// <remarks>An absent field has a meaning, so ignoring a misspelt one changes the request: an offset reset with "topic"
/// for "topics" would reset all topics. Rejecting every unknown field would break the programs that add a comment or
/// send a response back. So a field is rejected if it may stand for something that the request lacks, and is otherwise
/// ignored with a warning. The check descends only as deep as the shape does, so its time is linear in the body.
/// </remarks>
internal sealed class FieldCheck(RequestUrl url)
{
    public const string StrayBody = "The body is ignored, because this route takes none";

    private const string NoLimit = "It would not limit the change";

    private const string NameSchema = "Name the schema beside 'data' in the key or value, with schema_id, subject, "
        + "subject_name_strategy, schema_version or schema";

    private const int MaxWarnings = 8;
    private const int MaxExtraFields = 100_000;
    private const int MaxFormBytes = 4096;

    // A caller who sends one of these to a route without a body expects a narrower change.
    private static readonly FieldName[] Selectors = FieldName.ListOf(
        "topics partitions partition_id offsets before before_offset timestamp subjects versions brokers key");

    private readonly List<string> _warnings = [];
    private int _extraFields;

    /// <summary>Checks a body, and returns the warnings. Malformed JSON is left to the route's parser.</summary>
    /// <exception cref="FieldException">The request would do something else than it says.</exception>
    public IReadOnlyList<string> OfBody(ReadOnlyMemory<byte> json, BodyShape shape)
    {
        JsonMember? body = json.IsEmpty ? null : JsonMember.Parse(json);
        if (body is { } value)
        {
            Visit(value, shape, null, "");
        }

        if (shape == BodyShape.None && !json.IsEmpty
            && body?.Kind is not (JsonTokenType.StartObject or JsonTokenType.Null))
        {
            CheckForm(Encoding.UTF8.GetString(json.Span[..Math.Min(json.Length, MaxFormBytes)]));
            Warn(StrayBody);
        }

        return _warnings;
    }

    /// <summary>Checks the query parameters that a route does not know, and returns the warnings.</summary>
    /// <exception cref="FieldException">One is misspelt, or belongs in the body.</exception>
    public IReadOnlyList<string> OfQuery(IEnumerable<string> unknown, BodyShape shape)
    {
        foreach (string given in unknown)
        {
            FieldName name = new(given);
            string? advice = url.Query(given) is { } value ? AdviseUrl(name, value, null) : null;
            if (shape.Fields.FirstOrDefault(one => !one.IsRequired && name.IsVariantOf(one.Name)) is { } field)
            {
                advice ??= $"Write '{field.Name.Text}' in the body";
            }

            bool selects = (Selectors.Any(name.IsVariantOf) || name.Text is "id" || name.NamesSchema)
                && !url.Arguments.Contains(url.Query(given));
            advice ??= (shape == BodyShape.None || shape.ChangesAll) && selects ? NoLimit : null;
            advice ??= shape.HoldsRecords && name.NamesSchema ? NameSchema : null;
            Decide($"The query parameter '{name.Text}'", advice);
        }

        return _warnings;
    }

    private static string? Question(IEnumerable<FieldName> names) =>
        names.Select(name => name.Text).ToArray() is [_, ..] texts
            ? $"Did you mean '{string.Join("' or '", texts)}'?"
            : null;

    private static string ListFields(BodyObject owner) =>
        $"The fields here are {string.Join(", ", owner.Shape.Fields.Select(field => field.Name.Text))}";

    private static string? AdviseSpelling(FieldName name, BodyObject owner)
    {
        FieldName[] meant = [.. owner.Shape.Fields.Select(field => field.Name).Where(name.MayMean)];
        FieldName[] unset = Array.FindAll(meant, field => owner[field.Text] is null);
        return Question(unset.Where(name.IsSpeltLike)) ?? (unset.Length == meant.Length ? Question(unset) : null);
    }

    private static string? AdviseExclusion(FieldName name, BodyObject owner) =>
        owner.Shape.Fields.Select(field => field.Name).Concat(Selectors).Any(name.Excludes) ? NoLimit : null;

    private static string? AdviseLevel(FieldName name, BodyObject owner)
    {
        for (BodyObject? outer = owner.Parent; outer is not null; outer = outer.Parent)
        {
            if (outer.Absent.FirstOrDefault(name.HasLettersOf) is { } field)
            {
                return $"Move it out to '{outer.Path}{field.Text}'";
            }
        }

        // The items of most lists have a field "name", so a misplaced "name" does not show which list it belongs to.
        string[] holders =
        [
            .. from field in owner.Shape.Fields
               from inner in field.Shape?.Fields ?? []
               where name.Text != "name" && name.HasLettersOf(inner.Name) && !owner.HasNested(inner.Name.Text)
               select owner.Path + field.Name.Text,
        ];
        return holders.Length > 0 ? $"Move it into '{string.Join("' or '", holders)}'" : null;
    }

    private static string? AdviseOmission(FieldName name, JsonMember member, BodyObject owner)
    {
        if (owner.Shape == BodyShape.None)
        {
            // If a client sends a response back as the body, a field such as "partitions" holds a link ("related"), and
            // selects nothing.
            return Selectors.Any(name.IsSpeltLike) && !member.Fields.Any(inner => inner.Name == "related")
                ? NoLimit
                : null;
        }

        if (owner.Shape.Decisive is { } decisive && !owner.Known.ContainsKey(decisive))
        {
            return owner.Shape.Example is { } example
                ? $"It is not ignored, because '{decisive}' is missing. {ListFields(owner)}. For example: {example}"
                : $"It may stand for '{decisive}', which is missing. {ListFields(owner)}";
        }

        return owner.Known.Count == 0 ? ListFields(owner) : null;
    }

    private void Visit(JsonMember value, BodyShape shape, BodyObject? parent, string path)
    {
        TurnMeter.Spend(value.Json.Length);
        if (value.Kind == JsonTokenType.StartObject)
        {
            Check(value, new BodyObject(shape, parent, path.Length > 0 ? path + "." : ""));
            return;
        }

        foreach ((int index, JsonMember item) in value.Children.Index())
        {
            if (item.Kind == JsonTokenType.StartObject)
            {
                Visit(item, shape, parent, $"{path}[{index}]");
            }
        }
    }

    private void Check(JsonMember value, BodyObject owner)
    {
        foreach (JsonMember member in value.Children.Take(owner.Shape.IsMap ? MaxExtraFields : int.MaxValue))
        {
            Add(member, owner);
        }

        foreach (JsonMember member in owner.Unknown)
        {
            FieldName name = new(member.Name);
            Decide($"The field '{owner.Path}{name.Text}'", Advise(name, member, owner));
        }

        foreach (BodyField field in owner.Shape.Fields)
        {
            if (field.IsRequired && !owner.Known.ContainsKey(field.Name.Text))
            {
                throw new FieldException($"The field '{owner.Path}{field.Name.Text}' is missing. {ListFields(owner)}");
            }

            if (field.Shape is { } shape && owner[field.Name.Text] is { } inner)
            {
                Visit(inner, shape, owner, owner.Path + inner.Name);
            }
        }

        foreach (string warning in owner.Shape.Review?.Invoke(owner) ?? [])
        {
            Warn(warning);
        }
    }

    private void Add(JsonMember member, BodyObject owner)
    {
        if (!owner.Shape.IsMap && owner.Shape.Find(member.Name) is null)
        {
            CountExtra();
            owner.Unknown.Add(member);
        }
        else if (!owner.Known.TryAdd(member.Name, member))
        {
            CountExtra();
            string twice = $"The field '{owner.Path}{new FieldName(member.Name).Text}' is given twice";
            Warn(owner.Known[member.Name].Json.Span.SequenceEqual(member.Json.Span)
                ? twice
                : throw new FieldException($"{twice}, with different values"));
        }
    }

    /// <summary>Returns how to correct an unknown field, or null if it is harmless.</summary>
    private string? Advise(FieldName name, JsonMember member, BodyObject owner)
    {
        if (owner.Shape.Tolerated.Contains(member.Name))
        {
            return null;
        }

        if (owner.Shape.Content is [_, ..] content && !content.Any(owner.Known.ContainsKey))
        {
            return $"Without '{string.Join("' or '", content)}', null would be stored. "
                + """A record looks like {"key":{"type":"STRING","data":"a"},"value":{"type":"JSON","data":{"b":1}}}""";
        }

        if (member.Kind == JsonTokenType.Null)
        {
            return Question(owner.Absent.Where(name.IsSpeltLike));
        }

        if (owner.Shape.IsHarmless?.Invoke(member, owner) == true)
        {
            return null;
        }

        string? advice = AdviseSpelling(name, owner) ?? AdviseUrl(name, member.Text, owner)
            ?? AdviseTarget(member, owner) ?? AdviseExclusion(name, owner);
        advice ??= owner.Shape.HoldsRecords && name.NamesSchema ? NameSchema : null;
        if (advice is not null || name.IsNote)
        {
            return advice;
        }

        return AdviseLevel(name, owner) ?? AdviseUnwrapping(member, owner)
            ?? (url.Agrees(member) ? null : AdviseOmission(name, member, owner));
    }

    // Rejects a field that names another object than the URL does. Records are exempt, because a record that was copied
    // from another topic may still name that topic.
    private string? AdviseTarget(JsonMember member, BodyObject owner) =>
        owner is { Parent: null, Shape.Content: [] } && url.NamesOtherTarget(member)
            ? "It names something else than the URL, which decides what is changed"
            : null;

    private string? AdviseUrl(FieldName name, string value, BodyObject? owner)
    {
        if (RequestUrl.AsksForDryRun(name, value))
        {
            return url.IsDryRun || owner?["validate_only"]?.Kind == JsonTokenType.True ? null : url.DryRunAdvice;
        }

        return url.Missed(name, value) is { } parameter ? $"Write ?{parameter.Text}=... in the URL" : null;
    }

    private string? AdviseUnwrapping(JsonMember wrapper, BodyObject owner)
    {
        foreach (JsonMember inner in wrapper.Fields.Where(inner => inner.Kind != JsonTokenType.Null))
        {
            CountExtra();
            FieldName name = new(inner.Name);
            string? advice = owner.Absent.Any(name.HasLettersOf)
                ? $"Move '{name.Text}' out of it"
                : AdviseUrl(name, inner.Text, owner);
            if (advice is not null)
            {
                return advice;
            }
        }

        return null;
    }

    // curl -d dry_run=true sends the parameter as a body.
    private void CheckForm(string text)
    {
        foreach (string[] pair in text.Split('&', ',').Select(pair => pair.Split(['=', ':'], 2)))
        {
            FieldName name = new(pair[0]);
            if (AdviseUrl(name, pair[^1].Trim(), null) is { } advice)
            {
                Decide($"The field '{name.Text}'", advice);
            }
        }
    }

    private void Decide(string subject, string? advice) => Warn(advice is null
        ? $"{subject} is ignored"
        : throw new FieldException($"{subject} is unknown here. {advice}"));

    private void CountExtra()
    {
        if (++_extraFields > MaxExtraFields)
        {
            throw new FieldException($"The body has more than {MaxExtraFields} unknown or repeated fields");
        }
    }

    private void Warn(string text)
    {
        if (_warnings.Count <= MaxWarnings && !_warnings.Contains(text))
        {
            _warnings.Add(_warnings.Count < MaxWarnings ? text : "More fields are ignored");
        }
    }
}
