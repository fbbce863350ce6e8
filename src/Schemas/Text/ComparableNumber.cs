using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace KRaftSharp.Schemas.Text;

/// <summary>A JSON number that is compared exactly. Nearly all numbers fit a <see cref="decimal"/>, which unlike an
/// <see cref="ExactNumber"/> needs no allocation.</summary>
internal readonly struct ComparableNumber(decimal? small, ExactNumber? exact = null)
{
    private const int MaxSmallDigits = 28;

    /// <summary>Null if a decimal might not hold the number exactly.</summary>
    public decimal? Small => small;

    public ExactNumber Exact => exact ?? ExactNumber.Parse(small!.Value.ToString(CultureInfo.InvariantCulture));

    public bool IsInteger => small is { } value ? decimal.IsInteger(value) : Exact.IsInteger;

    public static ComparableNumber Read(ReadOnlySpan<byte> token) => token.Length switch
    {
        _ when Utf8Parser.TryParse(token, out long integer, out int read) && read == token.Length => new(integer),
        <= MaxSmallDigits when !token.ContainsAny("eE"u8) && Utf8Parser.TryParse(token, out decimal value, out _) =>
            new(value),
        _ => new(null, ExactNumber.Parse(Encoding.ASCII.GetString(token))),
    };

    public static ComparableNumber Of(ExactNumber number) =>
        number is { Digits.Length: <= MaxSmallDigits, Magnitude: <= MaxSmallDigits, Exponent: >= -MaxSmallDigits }
            ? new(decimal.Parse(number.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture), number)
            : new(null, number);

    public int CompareTo(in ComparableNumber other) => (small, other.Small) switch
    {
        ({ } left, { } right) => left.CompareTo(right),
        (null, not null) when Exact.Magnitude > MaxSmallDigits => Exact.Sign,
        _ => Exact.CompareTo(other.Exact),
    };
}
