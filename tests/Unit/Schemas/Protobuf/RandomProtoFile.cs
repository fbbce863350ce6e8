namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

/// <summary>Generates a .proto file. Its message All has a list of each of the others.</summary>
internal sealed class RandomProtoFile(string syntax, Random random)
{
    public const int Messages = 10;

    /// <summary>The number of messages, from the first, that use no well-known type.</summary>
    public const int PlainMessages = 7;

    private static readonly string[] Keys =
    [
        "int32", "int64", "uint32", "uint64", "sint32", "sint64", "fixed32", "fixed64", "sfixed32", "sfixed64", "bool",
        "string",
    ];

    private static readonly string[] Scalars = [.. Keys, "float", "double", "bytes", "E"];

    private static readonly string[] Imports = ["any", "duration", "field_mask", "struct", "timestamp", "wrappers"];

    private static readonly string[] WellKnown =
        ["Any", "Duration", "FieldMask", "ListValue", "Struct", "Timestamp", "Value"];

    private static readonly string[] Wrappers =
        ["Double", "Float", "Int64", "UInt64", "Int32", "UInt32", "Bool", "String", "Bytes"];

    private int _fields;

    private bool IsProto2 => syntax == "proto2";

    private bool IsEdition => syntax == "edition";

    public string Generate() => string.Join('\n', (string[])
    [
        IsEdition ? "edition = \"2023\";" : $"syntax = \"{syntax}\";",
        $"package {syntax};",
        "import \"google/protobuf/descriptor.proto\";",
        .. Imports.Select(name => $"import \"google/protobuf/{name}.proto\";"),
        IsEdition ? Pick("", "option features = { repeated_field_encoding: EXPANDED };") : "",
        IsEdition ? Pick("", "option features.message_encoding = DELIMITED;") : "",
        "enum E { option allow_alias = true; E_ZERO = 0; E_ONE = 1; E_SAME = 1; E_LOW = -2147483648; }",
        "message All {",
        .. Enumerable.Range(0, Messages).Select(index => $"repeated M{index} m{index} = {index + 1};"),
        "}",
        .. Enumerable.Range(0, Messages).Select(Message),
    ]);

    private T Pick<T>(params T[] items) => items[random.Next(items.Length)];

    private string Message(int index)
    {
        string[] members = [.. Enumerable.Range(0, 3).Select(_ => $"{TypeIn(index, isInOneof: true)} {Name()};")];
        string[] lines =
            [.. Enumerable.Range(0, 10).Select(_ => Field(index)), $"oneof pick {{ {string.Concat(members)} }}"];
        random.Shuffle(lines);
        return $"message M{index} {{\n{string.Join('\n', lines)}\n}}";
    }

    // The numbers take tags of one to five bytes.
    private string Name() => $"f{++_fields}_name = {_fields + Pick(0, 0, 2048, 300_000, 536_000_000)}";

    private string TypeIn(int message, bool isInOneof = false) => random.Next(4) switch
    {
        > 0 when message >= PlainMessages && (isInOneof || random.Next(3) > 0) =>
            $"google.protobuf.{Pick(WellKnown)}",

        // Google's C# replaces a wrapper in a oneof instead of merging it.
        > 0 when message >= PlainMessages => $"google.protobuf.{Pick(Wrappers)}Value",
        0 => $"M{random.Next(message + 1)}",
        _ => Pick(Scalars),
    };

    private string Field(int message)
    {
        string type = TypeIn(message);
        bool isScalar = Scalars.Contains(type);
        return random.Next(8) switch
        {
            0 or 1 => $"map<{Pick(Keys)}, {type}> {Name()};",
            2 or 3 => $"repeated {type} {Name()}{Encoding(type)};",
            4 when IsProto2 => $"{Pick("optional", "repeated")} group G{++_fields} = {_fields} [deprecated = true] "
                + $"{{ optional {type} {Name()}; repeated {Pick(Scalars)} {Name()}; }}",
            5 when IsProto2 && isScalar => $"required {type} {Name()};",
            5 when IsEdition && isScalar =>
                $"{type} {Name()} [features.field_presence = {Pick("IMPLICIT", "LEGACY_REQUIRED")}];",
            6 => $"{(IsEdition ? "" : "optional")} {type} {Name()} [json_name = \"j-{_fields}\"];",
            _ when IsProto2 => $"optional {type} {Name()}{Default(type)};",
            _ => $"{type} {Name()}{(isScalar ? "" : Encoding(type))};",
        };
    }

    private string Encoding(string type) => type switch
    {
        "string" or "bytes" or ['g', ..] => "",
        ['M', ..] when IsEdition => Pick("", $" [features.message_encoding = {Pick("DELIMITED", "LENGTH_PREFIXED")}]"),
        ['M', ..] => "",
        _ when IsEdition => Pick("", $" [features.repeated_field_encoding = {Pick("PACKED", "EXPANDED")}]"),
        _ => Pick("", " [packed = true]", " [packed = false]"),
    };

    private string Default(string type) => type switch
    {
        "string" => @" [default = ""\u2013\U0001F600\303\251\x41\\\0""]",
        "bytes" => @" [default = ""\377\0a\\\né\a""]",
        "float" or "double" => $" [default = {Pick("-inf", "nan", "0.5")}]",
        "bool" or "E" or ['M' or 'g', ..] => "",
        _ => $" [default = {Pick("0x1F", "017", "5")}]",
    };
}
