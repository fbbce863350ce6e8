using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Validates one document. The keywords "format" and "unevaluated..." are not checked.</summary>
internal sealed class JsonValidator
{
    private readonly WorkLimit _limit = new();

    /// <summary>Returns the first violation, or null for a valid value.</summary>
    public string? Check(JsonShape shape, object? value)
    {
        _limit.Step();
        return shape switch
        {
            TrivialShape => shape.Kind == JsonKind.True ? null : "the schema does not allow it",
            ReferenceShape reference => Check(reference.Target, value),
            CombinationShape combination => CheckBranches(combination, value),
            NegationShape negation => Unless(!Accepts(negation.Negated, value), "not", value),
            ConditionShape choice => Check(choice.Branch(Accepts(choice.Condition, value)), value),
            EnumShape listed => Unless(listed.Keys.Contains(JsonShape.KeyOf(value)), shape.Kind.Lower(), value),
            _ => CheckType((TypeShape)shape, value),
        };
    }

    private static string? First(IEnumerable<string?> errors) => errors.FirstOrDefault(error => error is not null);

    private static string? Unless(bool isValid, string keyword, object? value) =>
        isValid ? null : $"{JsonText.Describe(value)} violates '{keyword}'";

    private static string? CheckRange(JsonShape shape, string min, string max, double size, object value) =>
        Unless(!(size < shape.Bound(min)), min, value) ?? Unless(!(size > shape.Bound(max)), max, value);

    private static string? CheckPresent(IEnumerable<string>? names, JsonMap map) =>
        names?.FirstOrDefault(name => !map.ContainsKey(name)) is { } missing ? $"property {missing} is missing" : null;

    private static string? CheckString(StringShape shape, string text) =>
        CheckRange(shape, "minLength", "maxLength", text.EnumerateRunes().Count(), text)
        ?? Unless(shape.Pattern is null || JavaPatterns.Matches(shape.Pattern, text), "pattern", text);

    private static string? CheckNumber(NumberShape shape, JsonNumber number)
    {
        double value = number.Value;
        return Unless(!shape.IsInteger || double.IsInteger(value), "type", number)
            ?? CheckRange(shape, "minimum", "maximum", value, number)
            ?? Unless(!(value <= Exclusive("exclusiveMinimum", "minimum")), "exclusiveMinimum", number)
            ?? Unless(!(value >= Exclusive("exclusiveMaximum", "maximum")), "exclusiveMaximum", number)
            ?? Unless(
                shape.Keywords.Get("multipleOf") is not JsonNumber factor || number.IsMultipleOf(factor), "multipleOf",
                number);

        // In draft 4 the keyword is a flag on the inclusive bound.
        double? Exclusive(string keyword, string inclusive) =>
            shape.Bound(shape.Keywords.Get(keyword) is true ? inclusive : keyword);
    }

    private bool Accepts(JsonShape shape, object? value) => Check(shape, value) is null;

    private string? CheckBranches(CombinationShape shape, object? value) => shape.Kind switch
    {
        JsonKind.AnyOf => Unless(shape.Branches.Exists(branch => Accepts(branch, value)), "anyOf", value),
        JsonKind.OneOf => Unless(shape.Branches.Count(branch => Accepts(branch, value)) == 1, "oneOf", value),
        _ => First(shape.Branches.Select(branch => Check(branch, value))),
    };

    private string? CheckType(TypeShape shape, object? value) => (shape, value) switch
    {
        ({ Kind: JsonKind.Null }, null) or ({ Kind: JsonKind.Boolean }, bool) => null,
        (StringShape type, string text) => CheckString(type, text),
        (NumberShape type, JsonNumber number) => CheckNumber(type, number),
        (ArrayShape type, List<object?> items) => CheckArray(type, items),
        (ObjectShape type, JsonMap map) => CheckObject(type, map),
        ({ IsImplied: true }, _) => null,
        (NumberShape { IsInteger: true }, _) => $"{JsonText.Describe(value)} is not of type integer",
        _ => $"{JsonText.Describe(value)} is not of type {shape.Kind.Lower()}",
    };

    private string? CheckArray(ArrayShape shape, List<object?> items) =>
        CheckRange(shape, "minItems", "maxItems", items.Count, items)
        ?? Unless(!shape.IsUnique || items.DistinctBy(JsonShape.KeyOf).Count() == items.Count, "uniqueItems", items)
        ?? (shape.Contains is { } wanted ? CheckContains(shape, wanted, items) : null)
        ?? First(items.Select((item, index) => CheckItem(shape, item, index)));

    private string? CheckContains(ArrayShape shape, JsonShape wanted, List<object?> items)
    {
        int found = items.Count(item => Accepts(wanted, item));
        bool isInRange = found >= (shape.Bound("minContains") ?? 1) && !(found > shape.Bound("maxContains"));
        return Unless(isInRange, "contains", items);
    }

    private string? CheckItem(ArrayShape shape, object? item, int index)
    {
        JsonShape? rule =
            shape.Tuple.Count > 0 ? shape.Tuple.ElementAtOrDefault(index) ?? shape.Additional : shape.Items;
        return rule is not null && Check(rule, item) is { } error ? $"item {index}: {error}" : null;
    }

    private string? CheckObject(ObjectShape shape, JsonMap map) =>
        CheckRange(shape, "minProperties", "maxProperties", map.Count, map)
        ?? CheckPresent(shape.Required, map)
        ?? First(map.Keys.Select(name => CheckProperty(shape, map, name)));

    private string? CheckProperty(ObjectShape shape, JsonMap map, string name)
    {
        List<JsonShape> rules = [.. shape.ByPattern(name)];
        if ((shape.Properties.GetValueOrDefault(name) ?? (rules.Count == 0 ? shape.Additional : null)) is { } own)
        {
            rules.Add(own);
        }

        string? error = First(rules.Select(rule => Check(rule, map[name])))
            ?? (shape.PropertyNames is null ? null : Check(shape.PropertyNames, name))
            ?? CheckPresent(shape.DependentNames.GetValueOrDefault(name), map)
            ?? (shape.DependentShapes.TryGetValue(name, out JsonShape? dependent) ? Check(dependent, map) : null);
        return error is null ? null : $"property {name}: {error}";
    }
}
