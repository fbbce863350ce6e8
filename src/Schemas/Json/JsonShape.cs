using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

internal enum JsonKind
{
    True,
    False,
    Reference,
    Unevaluated,
    AllOf,
    AnyOf,
    OneOf,
    Not,
    If,
    Enum,
    Const,
    Null,
    Boolean,
    String,
    Number,
    Array,
    Object,
}

/// <summary>One constraint of a JSON Schema. A schema with several kinds of keywords is the "allOf" of them.</summary>
internal abstract class JsonShape(JsonKind kind, JsonMap keywords)
{
    public JsonKind Kind => kind;

    public JsonMap Keywords { get; } = keywords;

    /// <summary>Set if a keyword that the validator does not check could make a value invalid.</summary>
    public Doubt Doubt { get; set; }

    /// <summary>True if the specification may refuse a null here, but the serializers let it pass.</summary>
    public bool ToleratesNull { get; set; }

    /// <summary>The "enum" or "const" that every value must match, if there is one near by.</summary>
    public EnumShape? List => ListWithin(references: 2);

    private EnumShape? ListWithin(int references) => this switch
    {
        ReferenceShape reference when references > 0 => reference.Target.ListWithin(references - 1),
        CombinationShape { Kind: JsonKind.AllOf, Branches: [var first, ..] parts } =>
            first.ListWithin(references) ?? parts.ElementAtOrDefault(1) as EnumShape,
        _ => this as EnumShape,
    };
}

/// <summary>A schema that accepts every value, or none.</summary>
internal sealed class TrivialShape(bool accepts, JsonMap keywords)
    : JsonShape(accepts ? JsonKind.True : JsonKind.False, keywords);

internal sealed class ReferenceShape(JsonMap keywords) : JsonShape(JsonKind.Reference, keywords)
{
    /// <summary>Set after the rest is loaded, because references may form cycles.</summary>
    public JsonShape Target { get; set; } = null!;
}

internal sealed class CombinationShape(JsonKind kind, JsonMap keywords, List<JsonShape> branches)
    : JsonShape(kind, keywords)
{
    public List<JsonShape> Branches => branches;

    /// <summary>True if it stands for a list in the keyword "type".</summary>
    public bool IsTypeList { get; init; }
}

/// <summary>A schema with "unevaluatedProperties" or "unevaluatedItems". Their rules apply to the members that no
/// other keyword has evaluated. Only the strict reading has this shape.</summary>
/// <param name="inner">The other keywords of the schema.</param>
internal sealed class UnevaluatedShape(JsonMap keywords, JsonShape inner, JsonShape? properties, JsonShape? items)
    : JsonShape(JsonKind.Unevaluated, keywords)
{
    public JsonShape Inner => inner;

    public JsonShape? RuleFor(JsonTokenType container) => container switch
    {
        JsonTokenType.StartObject => properties,
        JsonTokenType.StartArray => items,
        _ => null,
    };
}

internal sealed class NegationShape(JsonMap keywords, JsonShape negated) : JsonShape(JsonKind.Not, keywords)
{
    public JsonShape Negated => negated;
}

internal sealed class ConditionShape(JsonMap keywords, JsonShape condition, JsonShape then, JsonShape otherwise)
    : JsonShape(JsonKind.If, keywords)
{
    public JsonShape Condition => condition;

    public JsonShape Branch(bool isMet) => isMet ? then : otherwise;
}

/// <summary>The keyword "enum" or "const".</summary>
/// <param name="keys">The values, as <see cref="JsonKeys"/> spells them.</param>
internal sealed class EnumShape(JsonKind kind, JsonMap keywords, HashSet<string> keys) : JsonShape(kind, keywords)
{
    public HashSet<string> Keys { get; } = keys;

    public int MaxKeyLength { get; } = keys.Select(key => key.Length).DefaultIfEmpty().Max();

    // This set and the texts are built when the first value needs them. Threads that race build equal ones.
    public HashSet<decimal> SmallNumbers => field ??=
    [
        .. Keys.Select(JsonKeys.NumberIn).OfType<ExactNumber>().Select(one => ComparableNumber.Of(one).Small)
            .OfType<decimal>(),
    ];

    private HashSet<string> Texts => field ??= [.. Keys.Select(JsonKeys.TextIn).OfType<string>()];

    public bool Lists(ReadOnlySpan<char> text)
    {
        const int MaxComparedInTurn = 4;
        if (Texts.Count > MaxComparedInTurn)
        {
            return Texts.GetAlternateLookup<ReadOnlySpan<char>>().Contains(text);
        }

        foreach (string one in Texts)
        {
            if (text.SequenceEqual(one))
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>A JSON type with its keywords. Null and boolean have none, and need no class of their own.</summary>
internal class TypeShape(JsonKind kind, JsonMap keywords) : JsonShape(kind, keywords)
{
    private readonly (string Keyword, ExactNumber Value)[] _bounds =
    [
        .. from entry in keywords
           where entry is { Value: JsonNumber } && Array.IndexOf(BoundKeywords, entry.Key) >= 0
           select (entry.Key, ExactNumber.Parse(((JsonNumber)entry.Value!).Text)),
    ];

    private static string[] BoundKeywords { get; } =
    [
        "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength", "maxLength",
        "minItems", "maxItems", "minContains", "maxContains", "minProperties", "maxProperties",
    ];

    /// <summary>The bounds of a number, or of the size of another value. Built when the first value needs
    /// them.</summary>
    public JsonBound[] Range => field ??= Kind switch
    {
        JsonKind.String => RangeOf("minLength", "maxLength"),
        JsonKind.Array => RangeOf("minItems", "maxItems"),
        JsonKind.Object => RangeOf("minProperties", "maxProperties"),
        _ => [.. RangeOf("minimum", "maximum"), .. RangeOf("exclusiveMinimum", "exclusiveMaximum", isExclusive: true)],
    };

    /// <summary>True when the type is implied by keywords, so that values of other types are valid.</summary>
    public bool IsImplied { get; set; }

    public bool Describes(JsonTokenType token) => Kind == token switch
    {
        JsonTokenType.StartObject => JsonKind.Object,
        JsonTokenType.StartArray => JsonKind.Array,
        JsonTokenType.Number => JsonKind.Number,
        JsonTokenType.True or JsonTokenType.False => JsonKind.Boolean,
        JsonTokenType.Null => JsonKind.Null,
        _ => JsonKind.String,
    };

    /// <summary>Returns the number of a keyword such as "minimum".</summary>
    public ExactNumber? Bound(string keyword)
    {
        foreach ((string name, ExactNumber value) in _bounds)
        {
            if (name == keyword)
            {
                return value;
            }
        }

        return null;
    }

    // In draft 4, an exclusive keyword is a flag on the inclusive bound.
    protected JsonBound[] RangeOf(string min, string max, bool isExclusive = false) =>
    [
        .. from end in ((string Keyword, int Sign, string Inclusive)[])[(min, 1, "minimum"), (max, -1, "maximum")]
           let bound = Bound(isExclusive && Keywords.Get(end.Keyword) is true ? end.Inclusive : end.Keyword)
           where bound is not null
           select new JsonBound(end.Keyword, ComparableNumber.Of(bound.Value), end.Sign, isExclusive),
    ];
}

/// <param name="Sign">1 for a lower bound, -1 for an upper one.</param>
internal sealed record JsonBound(string Keyword, ComparableNumber Value, int Sign, bool IsExclusive)
{
    public bool Allows(in ComparableNumber number) => Sign * Value.CompareTo(number) < (IsExclusive ? 0 : 1);
}

internal sealed class StringShape(JsonMap keywords, EcmaPattern? pattern) : TypeShape(JsonKind.String, keywords)
{
    public EcmaPattern? Pattern => pattern;
}

internal sealed class NumberShape(JsonMap keywords, bool isInteger) : TypeShape(JsonKind.Number, keywords)
{
    public bool IsInteger => isInteger;

    public ExactNumber? Factor => Bound("multipleOf");

    /// <summary>The factor, if there is one, in the form for comparing values.</summary>
    public ComparableNumber[] Units => field ??= Factor is { } factor ? [ComparableNumber.Of(factor)] : [];

    public static bool Divides(in ComparableNumber factor, in ComparableNumber number, WorkLimit limit) =>
        (factor.Small, number.Small) is ({ } unit and not 0, { } value)
            ? value % unit == 0
            : Divides(factor.Exact, number.Exact, limit);

    public static bool Divides(ExactNumber factor, ExactNumber number, WorkLimit limit)
    {
        long digits = factor.Digits.Length + number.Digits.Length;
        limit.Step(4 + (digits * digits / 256));
        return number.IsMultipleOf(factor);
    }
}

/// <summary>The type array or object. <c>Additional</c> and <c>Unevaluated</c> are the schemas for the items or
/// properties that it does not list. Each is null if its keyword is missing or <c>true</c>.</summary>
internal abstract class ContainerShape(JsonKind kind, JsonMap keywords) : TypeShape(kind, keywords)
{
    public JsonShape? Additional { get; init; }

    public JsonShape? Unevaluated { get; init; }

    /// <summary>True if it has a keyword for all unlisted members, even if that keyword is <c>true</c>.</summary>
    public bool EvaluatesAll { get; init; }

    /// <summary>The schema that unlisted members must match. Null if all or none are allowed.</summary>
    public JsonShape? Cover => (Additional ?? Unevaluated) is { Kind: not JsonKind.False } rule ? rule : null;

    public virtual bool IsOpen => (Additional ?? Unevaluated) is null;
}

internal sealed class ArrayShape(JsonMap keywords) : ContainerShape(JsonKind.Array, keywords)
{
    public required List<JsonShape> Tuple { get; init; }

    /// <summary>The schema of all items of an array that is not a tuple.</summary>
    public JsonShape? Items { get; init; }

    public JsonShape? Contains { get; init; }

    public JsonBound[] ContainsRange => field ??= RangeOf("minContains", "maxContains");

    public bool IsUnique { get; } = keywords.Get("uniqueItems") is true;

    /// <summary>True if the items that match "contains" count as evaluated, as they do since draft 2020-12.</summary>
    public bool ContainsEvaluates { get; init; }

    public JsonShape? RuleAt(int index) => Tuple.Count switch
    {
        0 => Items,
        var count => index < count ? Tuple[index] : Additional,
    };
}

internal sealed class ObjectShape(JsonMap keywords) : ContainerShape(JsonKind.Object, keywords)
{
    public const int MaxTags = 4;

    public required HashSet<string> Required { get; init; }

    public JsonShape? PropertyNames { get; init; }

    public Dictionary<string, JsonShape> Properties { get; } = [];

    public List<(EcmaPattern Pattern, JsonShape Shape)> PatternProperties { get; } = [];

    public Dictionary<string, HashSet<string>> DependentNames { get; } = [];

    public Dictionary<string, JsonShape> DependentShapes { get; } = [];

    /// <summary>The listed and the required properties, so that a name needs one lookup. Built at its first use.
    /// </summary>
    public Dictionary<string, (JsonShape? Shape, bool IsRequired)> Members => field ??= Properties.Keys.Union(Required)
        .ToDictionary(name => name, name => (Properties.GetValueOrDefault(name), Required.Contains(name)));

    /// <summary>The properties by which the branches of a union usually differ: those with a constant, and the first
    /// with an enum. Built at its first use.</summary>
    public (string Name, EnumShape List)[] Tags => field ??=
        [.. Lists.Where(one => one.List.Keys.Count == 1).Concat(Lists.Take(1)).Distinct().Take(MaxTags)];

    /// <summary>True if a keyword other than "properties" and "required" judges the names.</summary>
    public bool HasRulesForNames => PatternProperties.Count + DependentNames.Count + DependentShapes.Count > 0
        || PropertyNames is not null;

    public override bool IsOpen => base.IsOpen && PatternProperties.Count == 0;

    private IEnumerable<(string Name, EnumShape List)> Lists =>
        from property in Properties let list = property.Value.List where list is not null select (property.Key, list);

    /// <summary>Returns the schemas of the patterns that a name matches.</summary>
    public IEnumerable<JsonShape> ByPattern(string name, WorkLimit limit) => PatternProperties.Count == 0
        ? []
        : from entry in PatternProperties where entry.Pattern.Matches(name, limit) select entry.Shape;
}
