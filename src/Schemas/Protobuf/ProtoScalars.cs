using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts numbers, bools and enum values to and from their bits. Null means that a value does not fit.
/// </summary>
internal static class ProtoScalars
{
    private const NumberStyles Styles =
        NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789+-.eE");

    public static bool Has64Bits(FieldKind? kind) =>
        kind is FieldKind.Int64 or FieldKind.Uint64 or FieldKind.Sint64 or FieldKind.Fixed64 or FieldKind.Sfixed64;

    /// <summary>Reads a value that is no string, bytes or message. No bytes give the default.</summary>
    public static ulong ReadBits(ProtoField field, ReadOnlySpan<byte> bytes) => field.Wire switch
    {
        _ when bytes.IsEmpty => (ulong)(field.Target?.Fields.FirstOrDefault()?.Number ?? 0),
        WireType.Fixed32 => BinaryPrimitives.ReadUInt32LittleEndian(bytes),
        WireType.Fixed64 => BinaryPrimitives.ReadUInt64LittleEndian(bytes),
        _ => PayloadBytes.ReadVarint(ref bytes),
    };

    /// <summary>Returns the value of an integer or enum. A 32-bit type has the low bits, as in Google's libraries.
    /// </summary>
    public static Int128 IntegerOf(FieldKind? kind, ulong bits) => kind switch
    {
        FieldKind.Int64 or FieldKind.Sfixed64 => (long)bits,
        FieldKind.Uint64 or FieldKind.Fixed64 => bits,
        FieldKind.Uint32 or FieldKind.Fixed32 => (uint)bits,
        FieldKind.Sint64 => (long)(bits >> 1) ^ -(long)(bits & 1),
        FieldKind.Sint32 => (int)((uint)bits >> 1) ^ -(int)(bits & 1),
        _ => (int)bits,
    };

    /// <summary>Returns a <see cref="JsonNumber"/>, or a word for an infinity or NaN. Protobuf's JSON has the one word
    /// "NaN" for all kinds of NaN.</summary>
    public static object RealOf(FieldKind? kind, ulong bits) => RealsOf(kind).ToJson(bits) switch
    {
        string word when word.Contains("NaN", StringComparison.Ordinal) => "NaN",
        var other => other,
    };

    /// <summary>Reads the text of a JSON value or key. Numbers are decimal, and may have an exponent.</summary>
    public static ulong? FromJson(ProtoField field, string text)
    {
        bool isNumber = !text.AsSpan().ContainsAnyExcept(NumberCharacters);
        return field.Kind switch
        {
            FieldKind.Bool => text switch { "true" => 1, "false" => 0, _ => null },
            FieldKind.Float or FieldKind.Double when isNumber => Nearest(field.Kind, text),
            FieldKind.Float or FieldKind.Double => NonFinite(field.Kind, text),
            FieldKind.Enum when field.Target!.FieldNamed(text) is { } value => (ulong)value.Number,
            _ when isNumber && Int128.TryParse(text, Styles, CultureInfo.InvariantCulture, out Int128 integer) =>
                BitsOf(field, integer),
            _ => null,
        };
    }

    /// <summary>Reads a word of a .proto file. Integers may be octal or hexadecimal.</summary>
    public static ulong? FromWord(ProtoField field, string word) => field.Kind switch
    {
        FieldKind.Bool => word switch
        {
            "true" or "True" or "t" or "1" => 1,
            "false" or "False" or "f" or "0" => 0,
            _ => null,
        },
        FieldKind.Float or FieldKind.Double => NonFinite(field.Kind, word) ?? RealWord(field.Kind, word),
        FieldKind.Enum when field.Target!.FieldNamed(word) is { } value => (ulong)value.Number,
        _ => ProtoLexer.IntegerOf(word) is { } integer ? BitsOf(field, integer) : null,
    };

    private static ulong? BitsOf(ProtoField field, Int128 number)
    {
        ulong bits = (ulong)(field.Kind is FieldKind.Sint32 or FieldKind.Sint64
            ? (number << 1) ^ (number >> 127)
            : number);

        // Readers take an undeclared number of a closed enum for an unknown field.
        bool isUndeclared = field.Target is { IsClosed: true } type && !type.ByNumber.ContainsKey((int)number);
        return IntegerOf(field.Kind, bits) == number && !isUndeclared ? bits : null;
    }

    private static ulong BitsOf(FieldKind? kind, double real) => kind == FieldKind.Float
        ? BitConverter.SingleToUInt32Bits((float)real)
        : BitConverter.DoubleToUInt64Bits(real);

    private static RealBits RealsOf(FieldKind? kind) => kind == FieldKind.Float ? RealBits.Float : RealBits.Double;

    private static ulong? NonFinite(FieldKind? kind, string text) => text.ToLowerInvariant() switch
    {
        "infinity" or "inf" => RealsOf(kind).FromWord("Infinity"),
        "-infinity" or "-inf" => RealsOf(kind).FromWord("-Infinity"),
        "nan" or "-nan" => RealsOf(kind).FromWord("NaN"),
        _ => null,
    };

    private static ulong? Nearest(FieldKind? kind, string text) =>
        double.TryParse(text, Styles, CultureInfo.InvariantCulture, out _)
            ? RealsOf(kind).FromNumber(Encoding.ASCII.GetBytes(text))
            : null;

    private static ulong? RealWord(FieldKind? kind, string word)
    {
        if (ProtoLexer.IntegerOf(word) is { } integer && integer != 0)
        {
            return BitsOf(kind, (double)integer);
        }

        return double.TryParse(word.TrimEnd('f', 'F'), Styles, CultureInfo.InvariantCulture, out double real)
            ? BitsOf(kind, real)
            : null;
    }
}
