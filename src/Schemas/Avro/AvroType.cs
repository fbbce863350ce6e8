using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>A node of an Avro schema. All uses of a named type share one instance.</summary>
internal sealed class AvroType
{
    /// <summary>Avro's word for the type, or "union". Empty while a name is used but not yet defined.</summary>
    public string Kind { get; set; } = "";

    public AvroName? Name { get; init; }

    public bool IsError { get; set; }

    public bool IsImported { get; set; }

    /// <summary>True for the outermost type of a reference.</summary>
    public bool IsReferenced { get; set; }

    public string? Doc { get; set; }

    public IReadOnlyList<AvroName> Aliases { get; set; } = [];

    public OrderedDictionary<string, AvroField> Fields { get; } = [];

    public List<string> Symbols { get; set; } = [];

    public string? DefaultSymbol { get; set; }

    public int Size { get; set; }

    /// <summary>The branches of a union, or the one element type of an array or map.</summary>
    public IReadOnlyList<AvroType> Children { get; init; } = [];

    public JsonMap Properties { get; set; } = [];

    /// <summary>The name that identifies this type within a union.</summary>
    public string BranchName => Name?.Full ?? Kind;

    /// <summary>Compares two definitions. As in Java, docs and aliases do not count.</summary>
    public bool IsDefinedAs(AvroType other) =>
        (Kind, Size, Fields.Count, Children.Count) == (other.Kind, other.Size, other.Fields.Count, other.Children.Count)
        && Symbols.SequenceEqual(other.Symbols) && AreEqual(Properties, other.Properties)
        && Children.Zip(other.Children).All(pair => pair.First.IsSame(pair.Second))
        && Fields.Values.Zip(other.Fields.Values, (own, theirs) =>
            (own.Name, own.HasDefault, own.Order) == (theirs.Name, theirs.HasDefault, theirs.Order)
            && own.Type.IsSame(theirs.Type) && AreEqual(own.Default, theirs.Default)
            && AreEqual(own.Properties, theirs.Properties)).All(isEqual => isEqual);

    private static bool AreEqual(object? left, object? right) =>
        JsonText.Print(JsonText.Sorted(left)) == JsonText.Print(JsonText.Sorted(right));

    private bool IsSame(AvroType other) => Name is null ? IsDefinedAs(other) : this == other;
}

internal sealed record AvroField(
    string Name, AvroType Type, string? Doc, bool HasDefault, object? Default, string? Order, List<string> Aliases,
    JsonMap Properties);

internal sealed record AvroName(string Space, string Simple)
{
    public string Full { get; } = Space.Length == 0 ? Simple : $"{Space}.{Simple}";

    public static AvroName Of(string name, string space) => name.LastIndexOf('.') is >= 0 and int dot
        ? new AvroName(name[..dot], name[(dot + 1)..])
        : new AvroName(space, name);
}
