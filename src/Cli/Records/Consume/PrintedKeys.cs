using System.Text;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>Converts the keys of printed records to text, in the form that <c>--key-format</c> names.</summary>
internal sealed class PrintedKeys(PlainFormat? format, Action<string> warn)
{
    private bool _hasWarned;

    /// <summary>True to name the option at the first key that may need it.</summary>
    public bool Hints { get; init; }

    public PrintedRecord Format(scoped in PrintedRecord record)
    {
        if (!record.HasKey || (format is null && !Hints))
        {
            return record;
        }

        ReadOnlySpan<byte> stored = record.StoredKey is { } decoded ? decoded.Bytes : record.Key;
        if (format?.ToText(stored) is { } text)
        {
            return record with { Key = Encoding.UTF8.GetBytes(text), StoredKey = new(format.Name, stored.ToArray()) };
        }

        if (!_hasWarned && (format is not null
            || (record.StoredKey is null && stored.Length is 2 or 4 or 8 or 16 && !PlainFormat.IsText(stored))))
        {
            _hasWarned = true;
            warn(format is null
                ? $"some keys are {stored.Length} binary bytes; --key-format shows numbers and UUIDs"
                : $"some keys are printed as they are: that of {record.Partition} offset {record.Offset} has "
                    + $"{Amounts.Of(stored.Length, "byte")}, and is no {format.Name}");
        }

        return record;
    }
}
