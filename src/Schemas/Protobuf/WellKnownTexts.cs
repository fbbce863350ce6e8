using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Writes the well-known types whose short form is a string: Timestamp, Duration and FieldMask.</summary>
internal static partial class WellKnownTexts
{
    private const int MaxNanos = 999_999_999;

    /// <summary>Returns null if the string cannot hold the message.</summary>
    public static string? Of(ProtoBlock type, WireMessage message) => (type.FullName, type.Fields) switch
    {
        (WellKnownTypes.FieldMask, [{ Kind: FieldKind.String } paths]) => MaskOf(message.ValuesOf(paths)),
        (WellKnownTypes.Timestamp, [{ Kind: FieldKind.Int64 } seconds, { Kind: FieldKind.Int32 } nanos]) =>
            TimeOf((long)BitsOf(seconds, message), (int)BitsOf(nanos, message)),
        (WellKnownTypes.Duration, [{ Kind: FieldKind.Int64 } seconds, { Kind: FieldKind.Int32 } nanos]) =>
            DurationOf((long)BitsOf(seconds, message), (int)BitsOf(nanos, message)),
        _ => null,
    };

    private static ulong BitsOf(ProtoField field, WireMessage message) =>
        ProtoScalars.ReadBits(field, message.ValuesOf(field).LastOrDefault());

    private static string? TimeOf(long seconds, int nanos) => nanos is >= 0 and <= MaxNanos
        && seconds >= DateTimeOffset.MinValue.ToUnixTimeSeconds()
        && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? $"{DateTimeOffset.FromUnixTimeSeconds(seconds):s}{FractionOf(nanos)}Z"
            : null;

    private static string? DurationOf(long seconds, int nanos) => nanos is >= -MaxNanos and <= MaxNanos
        && seconds is >= -WellKnownTypes.MaxDurationSeconds and <= WellKnownTypes.MaxDurationSeconds
        && Math.Sign(seconds) * Math.Sign(nanos) >= 0
            ? $"{(seconds < 0 || nanos < 0 ? "-" : "")}{Math.Abs(seconds)}{FractionOf(Math.Abs(nanos))}s"
            : null;

    /// <summary>Returns 0, 3, 6 or 9 digits after the seconds, as Protobuf's JSON mapping does.</summary>
    private static string FractionOf(int nanos)
    {
        string digits = $"{nanos:D9}";
        return nanos == 0 ? "" : $".{digits[..((digits.TrimEnd('0').Length + 2) / 3 * 3)]}";
    }

    private static string? MaskOf(IEnumerable<ArraySegment<byte>> values)
    {
        string[] paths = [.. values.Select(path => Encoding.UTF8.GetString(path))];
        return Array.TrueForAll(paths, SnakeCase().IsMatch)
            ? WordStart().Replace(string.Join(',', paths), start => start.Value[1..].ToUpperInvariant())
            : null;
    }

    [GeneratedRegex(@"\A(?>[a-z0-9.]|_[a-z])+\z")]
    private static partial Regex SnakeCase();

    [GeneratedRegex("_[a-z]")]
    private static partial Regex WordStart();
}
