using System.Text.Json;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>The kinds of types. The primitive ones come first, and end with the string.</summary>
internal enum AvroKind
{
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
    Array,
    Map,
    Union,
    Record,
    Enum,
    Fixed,
}

internal enum FieldOrder
{
    Ascending,
    Descending,
    Ignore,
}

/// <summary>A node of an Avro schema. All uses of a named type share one instance.</summary>
/// <remarks>One class has all kinds, because a name can be used before its definition gives it a kind.</remarks>
internal sealed class AvroType
{
    public AvroKind Kind { get; set; }

    /// <summary>True while a name is used but not yet defined.</summary>
    public bool IsUndefined => Name is not null && Kind == default;

    public AvroName? Name { get; init; }

    public bool IsError { get; set; }

    public bool IsImported { get; set; }

    /// <summary>True for the outermost type of a schema that this schema references.</summary>
    public bool IsReferenced { get; set; }

    public string? Doc { get; set; }

    public IReadOnlyList<AvroName> Aliases { get; set; } = [];

    public RealBits Reals => Kind == AvroKind.Float ? RealBits.Float : RealBits.Double;

    public OrderedDictionary<string, AvroField> Fields { get; } = [];

    public List<string> Symbols { get; set; } = [];

    public string? DefaultSymbol { get; set; }

    public int Size { get; set; }

    /// <summary>The branches of a union, or the one element type of an array or map.</summary>
    public IReadOnlyList<AvroType> Children { get; init; } = [];

    public JsonMap Properties { get; set; } = [];

    /// <summary>Null unless a logical type narrows the values of this type.</summary>
    public AvroLogicalType? Logical { get; set; }

    /// <summary>The name that identifies this type within a union.</summary>
    public string BranchName => Name?.Full ?? Kind.Lower();

    public bool IsReal => Kind is AvroKind.Float or AvroKind.Double;

    // These two are built when the first value needs them. Threads that race build equal ones.
    public AvroBranches Branches => field ??= new AvroBranches(Children);

    public Dictionary<string, int> SymbolIndexes =>
        field ??= Symbols.Index().ToDictionary(one => one.Item, one => one.Index);

    /// <summary>True if an int or long has room for a value.</summary>
    public bool Holds(long value) => Kind == AvroKind.Long || value == (int)value;

    /// <summary>Returns the key under which an array or map gives its element type.</summary>
    public static string ElementKeyOf(AvroKind kind) => kind == AvroKind.Map ? "values" : "items";

    /// <summary>Compares two definitions. As in Java, docs and aliases do not count.</summary>
    public bool IsDefinedAs(AvroType other) =>
        (Kind, Size, Fields.Count, Children.Count) == (other.Kind, other.Size, other.Fields.Count, other.Children.Count)
        && Symbols.SequenceEqual(other.Symbols) && AreEqual(Properties, other.Properties)
        && Children.Zip(other.Children).All(pair => pair.First.IsSame(pair.Second))
        && Fields.Values.Zip(other.Fields.Values).All(pair => IsSame(pair.First, pair.Second));

    private static bool IsSame(AvroField left, AvroField right) =>
        (left.Name, left.HasDefault, left.Order) == (right.Name, right.HasDefault, right.Order)
        && left.Type.IsSame(right.Type) && AreEqual(left.Default, right.Default)
        && AreEqual(left.Properties, right.Properties);

    private static bool AreEqual(object? left, object? right) =>
        JsonText.Print(JsonText.Sorted(left)) == JsonText.Print(JsonText.Sorted(right));

    private bool IsSame(AvroType other) => Name is null ? IsDefinedAs(other) : this == other;
}

internal sealed record AvroField(
    string Name, AvroType Type, string? Doc, bool HasDefault, object? Default, FieldOrder Order, List<string> Aliases,
    JsonMap Properties)
{
    private object? _defaultJson;

    /// <summary>The default as JSON, which is JSON's null if the field has none. The cached element is boxed, so that
    /// another thread never reads a struct that is half written.</summary>
    public JsonElement DefaultJson => (JsonElement)(_defaultJson ??= JsonInput.Of(Default));
}

internal sealed record AvroName(string Space, string Simple)
{
    public string Full { get; } = Space.Length == 0 ? Simple : $"{Space}.{Simple}";

    public static AvroName Of(string name, string space) => name.LastIndexOf('.') is >= 0 and int dot
        ? new AvroName(name[..dot], name[(dot + 1)..])
        : new AvroName(space, name);
}
