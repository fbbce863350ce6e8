using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations.Search.Decoding;

namespace KRaftSharp.Cli.Records.Produce;

/// <param name="Lines">The parser for whole records in JSON.</param>
internal sealed record PartEncoders(PartEncoder Key, PartEncoder Value, RecordParser Lines);

/// <summary>Parses an input line into a record.</summary>
internal abstract class RecordParser
{
    /// <param name="encoding">The encoding of a line.</param>
    /// <param name="separator">The separator between key and value, or null if lines have no key.</param>
    /// <param name="encoders">The conversions that the options ask for, beyond those of the encoding.</param>
    /// <param name="needsKey">False to send a line without the separator as a record without a key.</param>
    public static RecordParser For(RecordEncoding encoding, string? separator, PartEncoders encoders, bool needsKey)
    {
        byte[]? between = separator is { Length: > 0 }
            ? Encoding.UTF8.GetBytes(separator.Replace("\\t", "\t", StringComparison.Ordinal))
            : null;
        return encoding switch
        {
            RecordEncoding.Json when between is null => encoders.Lines,
            RecordEncoding.Json => throw new ArgumentException("--key-separator cannot be used with --format json"),
            RecordEncoding.Csv when between is not null =>
                throw new ArgumentException("--format csv takes its key from --key-column, not --key-separator"),
            RecordEncoding.Msgpack => new LineParser(between, needsKey, encoders.Key, MessagePackJson.FromJson),
            RecordEncoding.Hex => new LineParser(between, needsKey, encoders.Key, FromHex),
            _ => new LineParser(between, needsKey, encoders.Key, encoders.Value),
        };
    }

    /// <param name="line">The line. It must stay valid until the record is sent.</param>
    /// <param name="template">The fields that all records share.</param>
    /// <exception cref="FormatException">The line is malformed.</exception>
    public abstract ProducerRecord Parse(ReadOnlyMemory<byte> line, ProducerRecord template);

    /// <summary>True if a line of white space is no record, although the format could send it.</summary>
    public virtual bool Skips(ReadOnlySpan<byte> blankLine) => false;

    /// <summary>Returns a warning if the line is probably not read as the user means it, or else null.</summary>
    public virtual string? Doubt(ReadOnlySpan<byte> line) => null;

    public static ReadOnlyMemory<byte> Unchanged(ReadOnlyMemory<byte> bytes) => bytes;

    public static ReadOnlyMemory<byte> FromHex(ReadOnlyMemory<byte> text)
    {
        try
        {
            return Convert.FromHexString(text.Span.Trim(" \t"u8));
        }
        catch (FormatException)
        {
            throw new FormatException($"'{TextFile.Excerpt(Encoding.UTF8.GetString(text.Span))}' is not hexadecimal");
        }
    }

    private sealed class LineParser(byte[]? separator, bool needsKey, PartEncoder key, PartEncoder value) : RecordParser
    {
        public override bool Skips(ReadOnlySpan<byte> blankLine) =>
            separator is not null && needsKey && blankLine.IndexOf(separator) < 0;

        public override string? Doubt(ReadOnlySpan<byte> line) =>
            separator is not null && line.IndexOf(separator) is > 0 and int at && at < LengthOfJson(line)
                ? $"the key separator '{Encoding.UTF8.GetString(separator)}' is inside the JSON that begins the line, "
                    + $"so the key is '{TextFile.Excerpt(Encoding.UTF8.GetString(line[..at]))}'; choose another "
                    + "separator, such as | or \\t, or take the key from the JSON with --key-field"
                : null;

        public override ProducerRecord Parse(ReadOnlyMemory<byte> line, ProducerRecord template)
        {
            int at = separator is null ? -1 : line.Span.IndexOf(separator);
            if (at < 0 && separator is not null && needsKey)
            {
                throw new FormatException(
                    $"no key separator '{Encoding.UTF8.GetString(separator)}' in "
                    + $"'{TextFile.Excerpt(Encoding.UTF8.GetString(line.Span))}'; correct --key-separator, "
                    + "or send such lines without a key with --allow-missing-key");
            }

            return at < 0
                ? template with { Value = value(line) }
                : template with { Key = key(line[..at]), Value = value(line[(at + separator!.Length)..]) };
        }

        /// <summary>Returns the length of the JSON value that begins a line, or 0 if there is none.</summary>
        private static long LengthOfJson(ReadOnlySpan<byte> line)
        {
            try
            {
                Utf8JsonReader reader = new(line);
                return reader.Read() && reader.TrySkip() ? reader.BytesConsumed : 0;
            }
            catch (JsonException)
            {
                return 0;
            }
        }
    }
}
