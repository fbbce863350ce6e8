using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>The short forms that Protobuf's JSON mapping gives to the types of google.protobuf.</summary>
/// <remarks>For example, a Timestamp is a string such as "2024-01-01T00:00:00Z". For programs, the decoder writes
/// such a type as an ordinary message, which can hold every value, so the encoder accepts both forms.</remarks>
internal static partial class WellKnownTypes
{
    public const string Any = Package + "Any";
    public const string Value = Package + "Value";
    public const string NullValue = Package + "NullValue";
    public const string Struct = Package + "Struct";
    private const string Package = ".google.protobuf.";
    private const string ListValue = Package + "ListValue";
    public const string Timestamp = Package + "Timestamp";
    public const string Duration = Package + "Duration";
    public const string FieldMask = Package + "FieldMask";
    public const long MaxDurationSeconds = 315_576_000_000;

    /// <summary>True for a type whose JSON stands under the key "value" of an Any. The fields of all other types stand
    /// directly beside "@type".</summary>
    public static bool HasShortForm(ProtoBlock type) =>
        type.FullName is Any or Value or Struct or ListValue or Timestamp or Duration or FieldMask or Package + "Empty"
        || IsWrapper(type);

    /// <summary>Returns the field of a wrapper, Struct, ListValue or Value that a JSON value fills, or null.</summary>
    /// <param name="isShort">True inside another short form, where a JSON object is never read as an ordinary
    /// message.</param>
    public static ProtoField? FieldFor(ProtoBlock type, JsonElement json, bool isShort)
    {
        int? number = (type.FullName, json.ValueKind) switch
        {
            (Value, JsonValueKind.Null) => 1,
            (Value, JsonValueKind.Number) => 2,
            (Value, JsonValueKind.String) => 3,
            (Value, JsonValueKind.True or JsonValueKind.False) => 4,
            (Value, JsonValueKind.Object) when isShort || !IsOrdinaryValue(json) => 5,
            (Value, JsonValueKind.Array) => 6,
            (Struct, JsonValueKind.Object) when isShort || !IsOrdinaryStruct(json) => 1,
            (ListValue, JsonValueKind.Array) => 1,
            (_, not JsonValueKind.Object) when IsWrapper(type) => 1,
            _ => null,
        };
        return number is null ? null : type.ByNumber.GetValueOrDefault(number.Value);
    }

    /// <summary>Writes a Timestamp, Duration or FieldMask. Returns false if the text is none of that type.</summary>
    public static bool TryWrite(ProtoBlock type, string text, TagWriter output) => type.FullName switch
    {
        Timestamp => TryWriteTimestamp(TimestampText().Match(text), output),
        Duration => TryWriteDuration(DurationText().Match(text), output),
        FieldMask => TryWriteMask(text, output),
        _ => false,
    };

    public static bool IsWrapper(ProtoBlock type) => type.FullName is Package + "DoubleValue" or Package + "FloatValue"
        or Package + "Int64Value" or Package + "UInt64Value" or Package + "Int32Value" or Package + "UInt32Value"
        or Package + "BoolValue" or Package + "StringValue" or Package + "BytesValue";

    private static bool HasOnly(JsonElement json, Func<JsonProperty, bool> isAllowed) =>
        json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() > 0 && json.EnumerateObject().All(isAllowed);

    private static bool IsOrdinaryValue(JsonElement json) => HasOnly(json, static member => member.Name switch
    {
        "null_value" or "nullValue" or ProtoDecoder.UnknownKey => true,
        "number_value" or "numberValue" or "string_value" or "stringValue" or "bool_value" or "boolValue"
            or "struct_value" or "structValue" or "list_value" or "listValue" =>
            member.Value.ValueKind != JsonValueKind.Null,
        _ => false,
    });

    private static bool IsOrdinaryStruct(JsonElement json) => HasOnly(json, static member =>
        member.NameEquals(ProtoDecoder.UnknownKey)
        || (member.NameEquals("fields") && HasOnly(member.Value, static entry => IsOrdinaryValue(entry.Value))));

    private static bool TryWriteTimestamp(Match match, TagWriter output)
    {
        string time = $"{match.Groups["date"]} {match.Groups["time"]}{match.Groups["zone"]}";
        if (!DateTimeOffset.TryParseExact(
            time.ToUpperInvariant(), "yyyy-MM-dd HH:mm:ssK", CultureInfo.InvariantCulture, DateTimeStyles.None,
            out DateTimeOffset parsed))
        {
            return false;
        }

        WriteTime(parsed.ToUnixTimeSeconds(), NanosOf(match), output);
        return true;
    }

    private static bool TryWriteDuration(Match match, TagWriter output)
    {
        if (!long.TryParse(match.Groups["seconds"].ValueSpan, CultureInfo.InvariantCulture, out long seconds)
            || seconds > MaxDurationSeconds)
        {
            return false;
        }

        int sign = match.ValueSpan[0] == '-' ? -1 : 1;
        WriteTime(sign * seconds, sign * NanosOf(match), output);
        return true;
    }

    private static int NanosOf(Match match) =>
        int.Parse(match.Groups["fraction"].Value.PadRight(9, '0'), CultureInfo.InvariantCulture);

    private static void WriteTime(long seconds, long nanos, TagWriter output)
    {
        if (seconds != 0)
        {
            output.Scalar(1, WireType.Varint, (ulong)seconds);
        }

        if (nanos != 0)
        {
            output.Scalar(2, WireType.Varint, (ulong)nanos);
        }
    }

    private static bool TryWriteMask(string text, TagWriter output)
    {
        if (text.Contains('_') || !Ascii.IsValid(text))
        {
            return false;
        }

        ReadOnlySpan<byte> paths = Encoding.UTF8.GetBytes(Capital().Replace(text, "_$0").ToLowerInvariant());
        foreach (Range path in paths.Split((byte)','))
        {
            if (!paths[path].IsEmpty)
            {
                output.Sized(1, paths[path]);
            }
        }

        return true;
    }

    [GeneratedRegex(@"^(?<date>[0-9-]{10})[Tt](?<time>[0-9:]{8})(\.(?<fraction>[0-9]{1,9}))?"
        + @"(?<zone>[Zz]|[+-][0-9]{2}:[0-9]{2})\z")]
    private static partial Regex TimestampText();

    [GeneratedRegex(@"^-?(?<seconds>[0-9]{1,18})(\.(?<fraction>[0-9]{1,9}))?s\z")]
    private static partial Regex DurationText();

    [GeneratedRegex("[A-Z]")]
    private static partial Regex Capital();
}
