using System.Buffers.Text;
using System.Text;
using KRaftSharp.Cli.Output;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>A format string for records, with <c>%</c> specifiers as in kcat.</summary>
/// <remarks><c>%s</c> or, as in rpk, <c>%v</c> value, <c>%x</c> value in hexadecimal, <c>%k</c> key, <c>%t</c> topic,
/// <c>%p</c> partition, <c>%o</c> offset, <c>%T</c> timestamp in milliseconds, <c>%I</c> timestamp in ISO 8601,
/// <c>%h</c> headers, <c>%H{NAME}</c> the last value of one header, <c>%S</c> and <c>%K</c> lengths of value and key
/// (-1: null), <c>%d</c> how often it was delivered (share groups), <c>%%</c>; <c>\n</c> and <c>\t</c>.</remarks>
internal sealed class RecordFormat
{
    public const string Default = "string";
    private const string Letters = "svxktpoTIhSKd";

    private readonly List<(byte[]? Text, char Letter)> _parts = [];
    private readonly bool _isForTerminal;

    /// <param name="isForTerminal">True to print control characters of records as escapes, and a null value as a word.
    /// </param>
    /// <exception cref="ArgumentException">The format has an unknown specifier.</exception>
    public RecordFormat(string format, bool isForTerminal = false)
    {
        _isForTerminal = isForTerminal;
        format = format switch { Default => "%s\\n", "hex" => "%x\\n", _ => format };
        StringBuilder text = new();
        for (int i = 0; i < format.Length; i++)
        {
            char next = i + 1 < format.Length ? format[i + 1] : '\0';
            if (format[i] == '\\' && next is 'n' or 't' or '\\')
            {
                text.Append(next switch { 'n' => '\n', 't' => '\t', _ => '\\' });
                i++;
            }
            else if (format[i] == '%' && next == '%')
            {
                text.Append('%');
                i++;
            }
            else if (format.AsSpan(i).StartsWith("%H{") && format.IndexOf('}', i) is >= 0 and int end)
            {
                Flush(text);
                _parts.Add((Encoding.UTF8.GetBytes(format[(i + "%H{".Length)..end]), 'H'));
                i = end;
            }
            else if (format[i] == '%')
            {
                Flush(text);
                _parts.Add(Letters.Contains(next, StringComparison.Ordinal)
                    ? (null, next)
                    : throw new ArgumentException(
                        $"--format: unknown specifier %{next} (known: %s %v %x %k %t %p %o %T %I %h %H{{NAME}} %S %K "
                        + "%d %%)"));
                i++;
            }
            else
            {
                text.Append(format[i]);
            }
        }

        Flush(text);
    }

    /// <summary>True if the format prints the same text for each record.</summary>
    public bool IsConstant => _parts.TrueForAll(part => part.Letter == '\0');

    /// <summary>True if the format has one of these specifiers.</summary>
    public bool HasAny(string letters) =>
        _parts.Exists(part => letters.Contains(part.Letter, StringComparison.Ordinal));

    public void Write(PooledBytes output, in PrintedRecord record)
    {
        foreach ((byte[]? text, char letter) in _parts)
        {
            switch (letter)
            {
                case '\0':
                    output.Write(text);
                    break;
                case 's' or 'v':
                    WriteData(output, _isForTerminal && !record.HasValue ? "null"u8 : record.Value, keepsLayout: true);
                    break;
                case 'x':
                    Convert.TryToHexStringLower(record.Value, output.GetSpan(2 * record.Value.Length), out int digits);
                    output.Advance(digits);
                    break;
                case 'k':
                    WriteData(output, record.Key);
                    break;
                case 't':
                    output.Write(Encoding.UTF8.GetBytes(record.Partition.Topic));
                    break;
                case 'h':
                    WriteHeaders(output, record.Headers);
                    break;
                case 'H':
                    WriteHeader(output, record.Headers, text);
                    break;
                case 'I':
                    WriteTime(output, record.TimestampMs);
                    break;
                default:
                    Write(output, letter switch
                    {
                        'p' => record.Partition.Partition,
                        'o' => record.Offset,
                        'T' => record.TimestampMs,
                        'd' => record.DeliveryCount ?? 1,
                        'S' => record.HasValue ? record.Value.Length : -1,
                        _ => record.HasKey ? record.Key.Length : -1,
                    });
                    break;
            }
        }
    }

    private void Flush(StringBuilder text)
    {
        if (text.Length > 0)
        {
            _parts.Add((Encoding.UTF8.GetBytes(text.ToString()), '\0'));
            text.Clear();
        }
    }

    private static void Write(PooledBytes output, long number)
    {
        const int maxDigits = 20;
        Utf8Formatter.TryFormat(number, output.GetSpan(maxDigits), out int written);
        output.Advance(written);
    }

    // A record without a timestamp has -1, and a producer can choose one beyond the year 9999. Both stay numbers.
    private static void WriteTime(PooledBytes output, long ms) => output.Write(Encoding.UTF8.GetBytes(
        ms >= 0 && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? $"{DateTimeOffset.FromUnixTimeMilliseconds(ms):s}.{ms % 1000:D3}Z"
            : $"{ms}"));

    private void WriteHeader(PooledBytes output, IReadOnlyList<RecordHeader> headers, byte[]? name)
    {
        ReadOnlyMemory<byte>? value =
            headers.Where(one => one.Key.Span.SequenceEqual(name)).Select(one => one.Value).LastOrDefault();
        WriteData(output, value.GetValueOrDefault().Span);
    }

    private void WriteData(PooledBytes output, ReadOnlySpan<byte> bytes, bool keepsLayout = false)
    {
        if (_isForTerminal)
        {
            VisibleText.Write(output, bytes, keepsLayout);
        }
        else
        {
            output.Write(bytes);
        }
    }

    private void WriteHeaders(PooledBytes output, IReadOnlyList<RecordHeader> headers)
    {
        for (int i = 0; i < headers.Count; i++)
        {
            RecordHeader header = headers[i];
            output.Write(i == 0 ? [] : ","u8);
            WriteData(output, header.Key.Span);
            output.WriteByte((byte)'=');
            WriteData(output, header.Value is { } value ? value.Span : "NULL"u8);
        }
    }
}
