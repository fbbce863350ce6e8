using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Validates one document whose objects repeat no name. The keywords "format", "content..." and
/// "unevaluated..." are not checked.</summary>
/// <remarks>The methods return the first violation, or null for a valid value.</remarks>
internal sealed class JsonValidator(WorkLimit limit)
{
    private const int StepsPerError = 2;

    public string? Check(JsonShape shape, JsonElement value)
    {
        limit.Step();
        string? error = shape switch
        {
            TrivialShape => shape.Kind == JsonKind.True ? null : "the schema does not allow it",
            ReferenceShape reference => Check(reference.Target, value),
            CombinationShape combination => CheckBranches(combination, value),
            NegationShape negation => Unless(!Accepts(negation.Negated, value), "not", value),
            ConditionShape choice => Check(choice.Branch(Accepts(choice.Condition, value)), value),
            EnumShape listed => Unless(IsListed(listed, value), shape.Kind.Lower(), value),
            _ => CheckType((TypeShape)shape, value),
        };
        if (error is not null)
        {
            limit.Step(StepsPerError);
            limit.Charge(error);
        }

        return error;
    }

    private static string? Unless(bool isValid, string keyword, JsonElement value) =>
        isValid ? null : $"{value.Describe()} violates '{keyword}'";

    private static string? CheckRange(TypeShape shape, string min, string max, ExactNumber size, JsonElement value) =>
        Unless(!(shape.Bound(min)?.CompareTo(size) > 0), min, value)
        ?? Unless(!(shape.Bound(max)?.CompareTo(size) < 0), max, value);

    private static string? CheckCount(TypeShape shape, string min, string max, int count, JsonElement value) =>
        shape.HasBounds ? CheckRange(shape, min, max, ExactNumber.Of(count), value) : null;

    private bool Accepts(JsonShape shape, JsonElement value) => Check(shape, value) is null;

    private bool IsListed(EnumShape shape, JsonElement value)
    {
        long held = limit.HeldBytes;
        bool isListed = shape.Keys.Contains(JsonKeys.Of(value, limit, shape.MaxKeyLength));
        limit.ReleaseTo(held);
        return isListed;
    }

    private string? CheckBranches(CombinationShape shape, JsonElement value)
    {
        int accepted = 0;
        string? inner = null;
        foreach (JsonShape branch in shape.Branches)
        {
            string? error = Check(branch, value);
            if ((shape.Kind, error) is (JsonKind.AllOf, not null) or (JsonKind.AnyOf, null))
            {
                return error;
            }

            accepted += error is null ? 1 : 0;
            inner ??= error?.StartsWith("property ", StringComparison.Ordinal) == true
                || error?.StartsWith("item ", StringComparison.Ordinal) == true ? error : null;
        }

        if (shape.Kind == JsonKind.AllOf || accepted == 1)
        {
            return null;
        }

        // An error further inside names the field, which helps more than the keyword.
        return (accepted == 0 ? inner : null) ?? Unless(false, shape.Kind == JsonKind.OneOf ? "oneOf" : "anyOf", value);
    }

    private string? CheckType(TypeShape shape, JsonElement value) => (shape, value.ValueKind) switch
    {
        ({ Kind: JsonKind.Null }, JsonValueKind.Null) => null,
        ({ Kind: JsonKind.Boolean }, JsonValueKind.True or JsonValueKind.False) => null,
        (StringShape type, JsonValueKind.String) => CheckString(type, value),
        (NumberShape type, JsonValueKind.Number) => CheckNumber(type, value),
        (ArrayShape type, JsonValueKind.Array) => CheckArray(type, value),
        (ObjectShape type, JsonValueKind.Object) => CheckObject(type, value),
        ({ IsImplied: true }, _) => null,
        (NumberShape { IsInteger: true }, _) => $"{value.Describe()} is not of type integer",
        _ => $"{value.Describe()} is not of type {shape.Kind.Lower()}",
    };

    private string? CheckString(StringShape shape, JsonElement value)
    {
        if (shape is { HasBounds: false, Pattern: null })
        {
            return null;
        }

        limit.Scan(value.Raw().Length);
        string text = value.GetString()!;
        return CheckCount(shape, "minLength", "maxLength", text.Length - text.Count(char.IsLowSurrogate), value)
            ?? Unless(shape.Pattern?.Matches(text, limit) != false, "pattern", value);
    }

    private string? CheckNumber(NumberShape shape, JsonElement value)
    {
        limit.Scan(value.Raw().Length);
        if (!shape.HasBounds && !(shape.IsInteger && value.Raw().ContainsAny(".eE"u8)))
        {
            return null;
        }

        ExactNumber number = value.Exact();
        return Unless(!shape.IsInteger || number.IsInteger, "type", value)
            ?? CheckRange(shape, "minimum", "maximum", number, value)
            ?? Unless(!(Exclusive("exclusiveMinimum", "minimum") >= 0), "exclusiveMinimum", value)
            ?? Unless(!(Exclusive("exclusiveMaximum", "maximum") <= 0), "exclusiveMaximum", value)
            ?? Unless(shape.Factor is not { } unit || NumberShape.Divides(unit, number, limit), "multipleOf", value);

        // In draft 4 the keyword is a flag on the inclusive bound.
        int? Exclusive(string keyword, string inclusive) =>
            shape.Bound(shape.Keywords.Get(keyword) is true ? inclusive : keyword)?.CompareTo(number);
    }

    private string? CheckArray(ArrayShape shape, JsonElement items) =>
        CheckCount(shape, "minItems", "maxItems", items.GetArrayLength(), items)
        ?? Unless(!shape.IsUnique || AreUnique(items), "uniqueItems", items)
        ?? (shape.Contains is { } wanted ? CheckContains(shape, wanted, items) : null)
        ?? CheckItems(shape, items);

    private bool AreUnique(JsonElement items)
    {
        long held = limit.HeldBytes;
        HashSet<string> keys = [];
        bool areUnique = items.EnumerateArray().All(item => keys.Add(JsonKeys.Of(item, limit)));
        limit.ReleaseTo(held);
        return areUnique;
    }

    private string? CheckContains(ArrayShape shape, JsonShape wanted, JsonElement items)
    {
        int found = items.EnumerateArray().Count(item => Accepts(wanted, item));
        return Unless(found > 0 || shape.Bound("minContains") is not null, "contains", items)
            ?? CheckCount(shape, "minContains", "maxContains", found, items);
    }

    private string? CheckItems(ArrayShape shape, JsonElement items)
    {
        JsonShape? rest = shape.Tuple.Count > 0 ? shape.Additional : shape.Items;
        int index = 0;
        foreach (JsonElement item in items.EnumerateArray())
        {
            if ((index < shape.Tuple.Count ? shape.Tuple[index] : rest) is not { } rule)
            {
                break;
            }

            if (Check(rule, item) is { } error)
            {
                return $"item {index}: {error}";
            }

            index++;
        }

        return null;
    }

    private string? CheckObject(ObjectShape shape, JsonElement map)
    {
        string? error = CheckCount(shape, "minProperties", "maxProperties", map.GetPropertyCount(), map)
            ?? CheckPresent(shape.Required, map);
        foreach (JsonProperty member in map.EnumerateObject())
        {
            if (error is not null)
            {
                break;
            }

            string name = limit.Charge(member.Name);
            error = CheckProperty(shape, map, name, member.Value) is { } reason
                ? $"property {JsonInput.Brief(name)}: {reason}"
                : null;
        }

        return error;
    }

    private string? CheckPresent(HashSet<string>? names, JsonElement map)
    {
        if (names is not { Count: > 0 })
        {
            return null;
        }

        string[] present = [.. map.EnumerateObject().Select(member => limit.Charge(member.Name)).Where(names.Contains)];
        return present.Length == names.Count
            ? null
            : $"property {JsonInput.Brief(names.Select(limit.Charge).Except(present).First())} is missing";
    }

    private string? CheckProperty(ObjectShape shape, JsonElement map, string name, JsonElement value)
    {
        bool isMatched = false;
        foreach (JsonShape rule in shape.ByPattern(name, limit))
        {
            isMatched = true;
            if (Check(rule, value) is { } error)
            {
                return error;
            }
        }

        JsonShape? own = shape.Properties.GetValueOrDefault(name) ?? (isMatched ? null : shape.Additional);
        return (own is null ? null : Check(own, value))
            ?? (shape.PropertyNames is { } allowed ? CheckName(allowed, name) : null)
            ?? CheckPresent(shape.DependentNames.GetValueOrDefault(name), map)
            ?? (shape.DependentShapes.TryGetValue(name, out JsonShape? dependent) ? Check(dependent, map) : null);
    }

    private string? CheckName(JsonShape shape, string name)
    {
        limit.Step(4 + (name.Length / 16));
        return Check(shape, JsonInput.Of(name));
    }
}
