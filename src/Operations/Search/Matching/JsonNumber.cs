using System.Globalization;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A decimal number as text, which compares exactly at any size.</summary>
internal readonly ref struct JsonNumber
{
    private readonly ReadOnlySpan<byte> _digits;
    private readonly long _magnitude;
    private readonly int _sign;

    public JsonNumber(ReadOnlySpan<byte> text)
    {
        _sign = text is [(byte)'-', ..] ? -1 : 1;
        text = _sign < 0 ? text[1..] : text;
        int exponent = 0;
        if (text.IndexOfAny("eE"u8) is >= 0 and var mark)
        {
            text = int.TryParse(
                text[(mark + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent)
                ? text[..mark] : [];
        }

        int point = text.IndexOf((byte)'.') is >= 0 and var found ? found : text.Length;
        IsValid = IsDigits(text[..point]) && (point == text.Length || IsDigits(text[(point + 1)..]));
        int first = text.IndexOfAnyExcept("0."u8);
        _sign = first < 0 ? 0 : _sign;
        _digits = text.Trim("0."u8);
        _magnitude = (long)exponent + point - first + (first > point ? 1 : 0);
    }

    public bool IsValid { get; }

    public int CompareTo(JsonNumber other)
    {
        if (_sign != other._sign || _magnitude != other._magnitude)
        {
            return _sign != other._sign ? _sign - other._sign : _sign * _magnitude.CompareTo(other._magnitude);
        }

        int i = 0, j = 0;
        for (; i < _digits.Length && j < other._digits.Length; i++, j++)
        {
            i += _digits[i] == '.' ? 1 : 0;
            j += other._digits[j] == '.' ? 1 : 0;
            if (_digits[i] != other._digits[j])
            {
                return _sign * (_digits[i] - other._digits[j]);
            }
        }

        return _sign * (_digits.Length - i - (other._digits.Length - j));
    }

    private static bool IsDigits(ReadOnlySpan<byte> text) =>
        !text.IsEmpty && !text.ContainsAnyExceptInRange((byte)'0', (byte)'9');
}
