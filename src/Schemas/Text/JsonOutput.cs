using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace KRaftSharp.Schemas.Text;

/// <summary>One compact JSON value in UTF-8, in a buffer that never grows past a limit. It sets the commas.</summary>
/// <remarks>A write past the limit fills the buffer and throws <see cref="LimitException"/>. Unlike Utf8JsonWriter it
/// escapes only what JSON demands, so a search finds any other text as it is.</remarks>
internal sealed class JsonOutput(int maxBytes = int.MaxValue)
{
    private static readonly SearchValues<byte> Escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(code => (byte)code), (byte)'"', (byte)'\\']);

    private byte[] _buffer = [];

    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Written => _buffer.AsMemory(0, Length);

    /// <summary>If set, it gets the value's fields of bytes, which JSON cannot show as they are stored.</summary>
    public List<byte[]>? Bytes { get; set; }

    /// <summary>True if the value has a date or time, which can be written as numbers or as text.</summary>
    public bool HasDates { get; set; }

    /// <summary>True if the value has another type that Protobuf's JSON mapping gives a short form.</summary>
    public bool HasShortForms { get; set; }

    /// <summary>Makes the buffer ready for the next value.</summary>
    public void Clear()
    {
        Length = 0;
        Bytes = null;
        HasDates = false;
        HasShortForms = false;
    }

    /// <summary>Takes back what was written after an earlier <see cref="Length"/>.</summary>
    public void Truncate(int length) => Length = length;

    public void StartObject() => Raw("{"u8);

    public void EndObject() => Append("}"u8);

    public void StartArray() => Raw("["u8);

    public void EndArray() => Append("]"u8);

    public void Name(string name)
    {
        String(name);
        Append(":"u8);
    }

    /// <exception cref="FormatException">The bytes are not UTF-8.</exception>
    public void Name(ReadOnlySpan<byte> utf8)
    {
        String(utf8);
        Append(":"u8);
    }

    public void Null() => Raw("null"u8);

    public void Bool(bool value) => Raw(value ? "true"u8 : "false"u8);

    public void Integer<T>(T value)
        where T : IUtf8SpanFormattable
    {
        Span<byte> digits = stackalloc byte[40];
        value.TryFormat(digits, out int length, default, CultureInfo.InvariantCulture);
        Raw(digits[..length]);
    }

    /// <summary>Writes a small value of the kinds that <see cref="JsonMap"/> holds.</summary>
    public void Value(object? value) => Raw(Encoding.UTF8.GetBytes(JsonText.Print(value)));

    /// <summary>Writes a value that is JSON already.</summary>
    public void Raw(ReadOnlySpan<byte> json)
    {
        if (Length > 0 && _buffer[Length - 1] is not ((byte)'{' or (byte)'[' or (byte)':'))
        {
            Append(","u8);
        }

        Append(json);
    }

    public void String(string text)
    {
        Span<byte> small = stackalloc byte[128];
        String(Encoding.UTF8.TryGetBytes(text, small, out int length) ? small[..length] : Encoding.UTF8.GetBytes(text));
    }

    /// <exception cref="FormatException">The bytes are not UTF-8.</exception>
    public void String(ReadOnlySpan<byte> utf8)
    {
        Raw(Utf8.IsValid(utf8) ? "\""u8 : throw new FormatException("the string is not valid UTF-8"));
        AppendEscaped(utf8);
        Append("\""u8);
    }

    /// <summary>Writes bytes as a string of the code points 0 to 255.</summary>
    public void Latin1(ReadOnlySpan<byte> bytes)
    {
        Keep(bytes);
        Raw("\""u8);
        while (bytes.IndexOfAnyInRange((byte)0x80, byte.MaxValue) is >= 0 and int high)
        {
            AppendEscaped(bytes[..high]);
            Append([(byte)(0xC0 | (bytes[high] >> 6)), (byte)(bytes[high] & 0xBF)]);
            bytes = bytes[(high + 1)..];
        }

        AppendEscaped(bytes);
        Append("\""u8);
    }

    public void Base64(ReadOnlySpan<byte> bytes)
    {
        Keep(bytes);
        Raw("\""u8);
        Span<byte> part = stackalloc byte[1024];
        while (!bytes.IsEmpty)
        {
            System.Buffers.Text.Base64.EncodeToUtf8(bytes, part, out int read, out int written);
            Append(part[..written]);
            bytes = bytes[read..];
        }

        Append("\""u8);
    }

    public override string ToString() => Encoding.UTF8.GetString(Written.Span);

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            Bytes?.Add(bytes.ToArray());
        }
    }

    private void AppendEscaped(ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> hex = "0123456789ABCDEF"u8;
        while (text.IndexOfAny(Escaped) is >= 0 and int at)
        {
            Append(text[..at]);
            if ("\"\\\b\t\n\f\r"u8.IndexOf(text[at]) is >= 0 and int index)
            {
                Append([(byte)'\\', "\"\\btnfr"u8[index]]);
            }
            else
            {
                Append("\\u00"u8);
                Append([hex[text[at] >> 4], hex[text[at] & 15]]);
            }

            text = text[(at + 1)..];
        }

        Append(text);
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        int most = Math.Min(maxBytes, Array.MaxLength);
        int fitting = Math.Min(bytes.Length, most - Length);
        if (Length + fitting > _buffer.Length)
        {
            Array.Resize(ref _buffer, (int)Math.Min(most, Math.Max(Length + fitting + 256L, 2L * _buffer.Length)));
        }

        bytes[..fitting].CopyTo(_buffer.AsSpan(Length));
        Length += fitting;
        if (fitting < bytes.Length)
        {
            throw new LimitException(LimitKind.Output, $"the value has more than {most} bytes as JSON");
        }
    }
}
