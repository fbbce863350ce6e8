using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>A .proto file.</summary>
internal sealed class ProtoFile
{
    public string? Syntax { get; set; }

    public string? Edition { get; set; }

    public string? Package { get; set; }

    public bool IsProto3 => Syntax == "proto3";

    public bool IsProto2 => !IsProto3 && Edition is null;

    public List<(ImportKind Kind, string Path)> Imports { get; } = [];

    /// <summary>How often the file uses the name of a type or a custom option. The normalized text writes each of these
    /// names in full, so this number serves to estimate its memory.</summary>
    public long NameUses { get; set; }

    public ProtoBlock Root { get; } = new(BlockKind.File, "");
}

/// <summary>A declaration with a body in braces.</summary>
internal sealed class ProtoBlock(BlockKind kind, string name)
{
    private Dictionary<string, ProtoField>? _byName;
    private ProtoField[]? _required;
    private ProtoField[]? _implicit;
    private FieldLayout?[]? _layouts;

    public BlockKind Kind => kind;

    public string Name => name;

    /// <summary>The name with a leading dot and all scopes; for "extend", that of the extended message.</summary>
    public string FullName { get; set; } = "";

    /// <summary>The full name without the package.</summary>
    public string LocalName { get; set; } = "";

    public List<ProtoOption> Options { get; init; } = [];

    /// <summary>The fields, or the values of an enum, in declaration order. Includes the fields of oneofs.</summary>
    public List<ProtoField> Fields { get; } = [];

    public List<ProtoBlock> Blocks { get; } = [];

    public List<ProtoMethod> Methods { get; } = [];

    /// <summary>The ranges, statement by statement.</summary>
    public List<(RangeKind Kind, List<ProtoRange> Ranges)> Ranges { get; } = [];

    /// <summary>The fields and known extensions by number. If several values of an enum share a number, this has the
    /// first. Filled by linking.</summary>
    public Dictionary<int, ProtoField> ByNumber { get; } = [];

    /// <summary>True for the message that represents an entry of a map. Set by linking.</summary>
    public bool IsMapEntry { get; set; }

    /// <summary>True for an enum that has only its declared numbers. Set by linking.</summary>
    public bool IsClosed { get; set; }

    public ProtoField[] RequiredFields => _required ??= [.. Fields.Where(one => one.IsRequired)];

    /// <summary>The linked fields that have a value even if the bytes lack them, by number.</summary>
    public ProtoField[] ImplicitFields => _implicit ??=
    [
        .. from one in Fields
           where one is { IsImplicit: true, Number: > 0 and <= ProtoField.MaxNumber }
               && ByNumber.GetValueOrDefault(one.Number) == one
           orderby one.Number
           select one,
    ];

    public int MaxNumber => kind == BlockKind.Enum ? int.MaxValue : ProtoField.MaxNumber;

    public IEnumerable<ProtoBlock> Messages => Blocks.Where(one => one.Kind is BlockKind.Message or BlockKind.Group);

    public IEnumerable<ProtoBlock> All(BlockKind wanted) => Blocks.Where(block => block.Kind == wanted);

    public IEnumerable<ProtoRange> RangesOf(RangeKind wanted) =>
        Ranges.Where(statement => statement.Kind == wanted).SelectMany(statement => statement.Ranges);

    /// <summary>Finds a linked field by its key, or else by its name in Protobuf's JSON.</summary>
    public ProtoField? FieldNamed(string key) => (_byName ??= Fields.Union(ByNumber.Values)
        .Select(field => (field.Key, Field: field))
        .Concat(from field in Fields where kind != BlockKind.Enum select (Key: field.JsonName, Field: field))
        .DistinctBy(entry => entry.Key).ToDictionary()).GetValueOrDefault(key);

    /// <summary>Finds the layout of a linked field. Those with the usual low numbers are kept in an array.</summary>
    public FieldLayout? LayoutOf(int number)
    {
        const int MaxKept = 256;
        _layouts ??= [.. Enumerable.Range(0, Math.Clamp(ByNumber.Keys.DefaultIfEmpty().Max(), 0, MaxKept) + 1)
            .Select(Find)];
        return number < _layouts.Length ? _layouts[number] : Find(number);

        FieldLayout? Find(int wanted) => ByNumber.GetValueOrDefault(wanted)?.Layout;
    }

    /// <summary>Adds a linked field, extension or enum value.</summary>
    public void Attach(ProtoField field)
    {
        _byName = null;
        if (!ByNumber.TryAdd(field.Number, field) && kind != BlockKind.Enum)
        {
            ByNumber[field.Number] = field;
        }
    }
}

/// <summary>A field, or an enum value (with an empty type).</summary>
internal sealed class ProtoField(FieldLabel? label, string type, string name, int number)
{
    public const int MaxNumber = (1 << 29) - 1;

    private readonly FieldKind? _scalar = ScalarOf(type);

    public FieldLabel? Label => label;

    /// <summary>The type as written. For a map, the type of its values.</summary>
    public string Type => type;

    public string Name => name;

    public int Number => number;

    public string? MapKey { get; init; }

    /// <summary>The proto2 group that this field declares.</summary>
    public ProtoBlock? Group { get; init; }

    public ProtoBlock? Oneof { get; init; }

    public List<ProtoOption> Options { get; init; } = [];

    /// <summary>The message, enum or map entry that the field holds. Set by linking.</summary>
    public ProtoBlock? Target { get; set; }

    /// <summary>The kind of the linked type. Null for an enum value.</summary>
    public FieldKind? Kind => Target?.Kind switch
    {
        null => _scalar,
        BlockKind.Enum => FieldKind.Enum,
        _ => Group is null ? FieldKind.Message : FieldKind.Group,
    };

    public WireType Wire => Kind switch
    {
        FieldKind.Double or FieldKind.Fixed64 or FieldKind.Sfixed64 => WireType.Fixed64,
        FieldKind.Float or FieldKind.Fixed32 or FieldKind.Sfixed32 => WireType.Fixed32,
        FieldKind.Message when Features.IsDelimited => WireType.GroupStart,
        FieldKind.String or FieldKind.Bytes or FieldKind.Message => WireType.Sized,
        FieldKind.Group => WireType.GroupStart,
        _ => WireType.Varint,
    };

    /// <summary>The key in JSON: the name, or the full name in brackets for an extension.</summary>
    public string Key { get; set; } = "";

    /// <summary>The rules in force. Set by linking.</summary>
    public ProtoFeatures Features { get; set; }

    public bool IsMessage => Kind is FieldKind.Message or FieldKind.Group;

    public bool IsRepeated => label == FieldLabel.Repeated || MapKey is not null;

    public bool IsRequired => label == FieldLabel.Required || (Features.IsRequired && !IsRepeated && Oneof is null);

    /// <summary>True if the field has no presence: missing in the bytes, it is empty, 0, false or the first value of
    /// its enum. An extension, whose key is in brackets, always has presence.</summary>
    public bool IsImplicit => IsRepeated
        || (Features.IsImplicit && label is null && Oneof is null && !IsMessage && !Key.StartsWith('['));

    public bool IsMap => IsRepeated
        && Target is { IsMapEntry: true, Fields: [{ IsRepeated: false } key, { IsRepeated: false }] }
        && IsMapKey(key._scalar);

    public bool CanPack => IsRepeated && Wire is not (WireType.Sized or WireType.GroupStart);

    /// <summary>Built at its first use, which must come after linking.</summary>
    public FieldLayout Layout => field ??= new(this, Kind, Wire, CanPack, IsRequired);

    public bool IsPacked => Features.IsPacked && CanPack;

    public string JsonName => Option("json_name") ?? CamelName;

    public string CamelName => string.Concat(name.Split('_').Select((part, index) => index > 0 ? Capital(part) : part));

    public static bool IsScalar(FieldKind kind) =>
        Enum.IsDefined(kind) && kind is not (FieldKind.Group or FieldKind.Message or FieldKind.Enum);

    public static bool IsMapKey(FieldKind? kind) =>
        kind is not (null or FieldKind.Float or FieldKind.Double or FieldKind.Bytes);

    public static FieldKind? ScalarOf(string type) =>
        EnumNames.FromLower<FieldKind>(type) is { } kind && IsScalar(kind) ? kind : null;

    public static string Capital(string word) => word.Length == 0 ? "" : char.ToUpperInvariant(word[0]) + word[1..];

    public string? Option(string key) => JsonText.ScalarText(Options.Find(option => option.Name == key)?.Value);
}

/// <summary>The facts about a field that the check of a payload needs for each value, computed once.</summary>
internal sealed record FieldLayout(ProtoField Field, FieldKind? Kind, WireType Wire, bool CanPack, bool IsRequired);

/// <param name="Value">A string, a bare word, or a list or map of values.</param>
internal sealed record ProtoOption(string Name, object? Value);

/// <summary>An inclusive range of numbers, or a reserved name.</summary>
internal sealed record ProtoRange(int First, int Last, string? Name = null)
{
    /// <summary>True if the text has "to", even between equal numbers.</summary>
    public bool HasEnd { get; init; }

    /// <summary>The options of an "extensions" statement, such as its declarations.</summary>
    public List<ProtoOption> Options { get; init; } = [];
}

internal sealed record ProtoMethod(
    string Name, string Input, bool StreamsInput, string Output, bool StreamsOutput, List<ProtoOption> Options);
