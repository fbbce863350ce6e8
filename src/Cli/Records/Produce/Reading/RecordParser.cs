using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Parses an input line into a record.</summary>
internal abstract class RecordParser
{
    /// <summary>Returns the parser for lines that are a value, perhaps with a key.</summary>
    public static RecordParser For(ProduceRequest request) => request.KeyField is { } field
        ? new KeyFieldParser(field, !request.AllowsMissingKey)
        : new LineParser(
            request.Separator is { Length: > 0 } text ? Encoding.UTF8.GetBytes(text) : null, !request.AllowsMissingKey);

    /// <param name="line">The line. It must stay valid until the record is sent.</param>
    /// <param name="template">The fields that all records share.</param>
    /// <exception cref="FormatException">The line is malformed.</exception>
    public abstract ProducerRecord Parse(ReadOnlyMemory<byte> line, ProducerRecord template);

    /// <summary>Returns the part of a line that would be its value.</summary>
    public virtual ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> line) => line;

    /// <summary>True if a line of white space is no record, although the format could send it.</summary>
    public virtual bool Skips(ReadOnlySpan<byte> blankLine) => false;

    /// <summary>Returns a refusal if the line is probably not read as the user means it, or else null.</summary>
    public virtual ToolException? Doubt(ReadOnlySpan<byte> line) => null;

    /// <param name="needsKey">False to send a line without the separator as a record without a key.</param>
    private sealed class LineParser(byte[]? separator, bool needsKey) : RecordParser
    {
        private const string SplitsThere = "--format string splits the line there";

        public override ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> line) =>
            separator is not null && line.IndexOf(separator) is >= 0 and int at
                ? line[(at + separator.Length)..]
                : line;

        public override bool Skips(ReadOnlySpan<byte> blankLine) =>
            separator is not null && needsKey && blankLine.IndexOf(separator) < 0;

        public override ToolException? Doubt(ReadOnlySpan<byte> line)
        {
            if (separator is null || line.IndexOf(separator) is not (>= 0 and int at))
            {
                return null;
            }

            string text = Encoding.UTF8.GetString(separator);
            string key = $"so the key would be '{TextFile.Excerpt(Encoding.UTF8.GetString(line[..at]))}'";
            if (at > 0 && at < LengthOfJson(line))
            {
                return new(
                    $"the key separator '{text}' is inside the JSON that begins the line, {key}",
                    "choose another separator, such as | or \\t, or take the key from the JSON with --key-field; "
                    + SplitsThere);
            }

            // In kcat and rpk, -k gives the key itself.
            return char.IsLetterOrDigit(text[0]) && line[..at] is [] or [.., (byte)' ']
                ? new(
                    $"the key separator '{text}' is a word of the line, {key}",
                    $"give all lines one key with --key, which has no short form; {SplitsThere}")
                : null;
        }

        public override ProducerRecord Parse(ReadOnlyMemory<byte> line, ProducerRecord template)
        {
            int at = separator is null ? -1 : line.Span.IndexOf(separator);
            if (at < 0 && separator is not null && needsKey)
            {
                throw new FormatException(
                    $"no key separator '{Encoding.UTF8.GetString(separator)}' in "
                    + $"'{TextFile.Excerpt(Encoding.UTF8.GetString(line.Span))}'; correct --key-separator, "
                    + "give all lines one key with --key, or send such lines without a key with --allow-missing-key");
            }

            return at < 0
                ? template with { Value = line }
                : template with { Key = line[..at], Value = line[(at + separator!.Length)..] };
        }

        /// <summary>Returns the length of the JSON object, list or string that begins a line, or else 0.</summary>
        private static long LengthOfJson(ReadOnlySpan<byte> line)
        {
            try
            {
                Utf8JsonReader reader = new(line);
                return reader.Read() && reader.TokenType != JsonTokenType.Number && reader.TrySkip()
                    ? reader.BytesConsumed
                    : 0;
            }
            catch (JsonException)
            {
                return 0;
            }
        }
    }
}
