using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

internal enum JsonKind
{
    True,
    False,
    Reference,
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

    /// <summary>True if a keyword that the validator does not check could make a value invalid.</summary>
    public bool HasUncheckedKeyword { get; } = keywords.ContainsKey("format")
        || keywords.ContainsKey("unevaluatedProperties") || keywords.ContainsKey("unevaluatedItems");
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

    // These two are built when the first value needs them. Threads that race build equal ones.
    public HashSet<string> Texts => field ??= [.. Keys.Select(JsonKeys.TextIn).OfType<string>()];

    public HashSet<decimal> SmallNumbers => field ??=
    [
        .. Keys.Select(JsonKeys.NumberIn).OfType<ExactNumber>().Select(one => ComparableNumber.Of(one).Small)
            .OfType<decimal>(),
    ];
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
}

internal sealed class ObjectShape(JsonMap keywords) : ContainerShape(JsonKind.Object, keywords)
{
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

    /// <summary>True if a keyword other than "properties" and "required" judges the names.</summary>
    public bool HasRulesForNames => PatternProperties.Count + DependentNames.Count + DependentShapes.Count > 0
        || PropertyNames is not null;

    public override bool IsOpen => base.IsOpen && PatternProperties.Count == 0;

    /// <summary>Returns the schemas of the patterns that a name matches.</summary>
    public IEnumerable<JsonShape> ByPattern(string name, WorkLimit limit) => PatternProperties.Count == 0
        ? []
        : from entry in PatternProperties where entry.Pattern.Matches(name, limit) select entry.Shape;
}
