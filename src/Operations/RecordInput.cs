using KRaftSharp.Protocol.Records;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations;

/// <summary>The rules for a key or value that a person gives to <c>produce</c> or to the HTTP route. See also
/// <see cref="TopicForm"/>.</summary>
internal static class RecordInput
{
    private const int MaxQuoted = 80;

    /// <exception cref="FormatException">The text is no value of the format.</exception>
    public static byte[] ToBytes(PlainFormat format, string text) => format.ToBytes(text) ?? throw new FormatException(
        $"'{(text.Length > MaxQuoted ? $"{text[..MaxQuoted]}..." : text)}' does not fit the format {format.Name}");

    /// <summary>Returns the value of the header with a part's schema id, or nothing. The last such header counts.
    /// </summary>
    public static ReadOnlySpan<byte> IdHeaderOf(IEnumerable<RecordHeader>? headers, bool isKey)
    {
        ReadOnlyMemory<byte>? id = null;
        foreach (RecordHeader header in headers ?? [])
        {
            id = header.Key.Span.SequenceEqual(SchemaIdHeader.Name(isKey)) ? header.Value : id;
        }

        return id.GetValueOrDefault().Span;
    }

    /// <summary>True for a key or value that is not null, and has no schema id in front or in a header.</summary>
    public static bool IsPlain(ReadOnlyMemory<byte>? part, IEnumerable<RecordHeader>? headers, bool isKey) =>
        part is { } data && !RecordDecoder.HasSchemaId(data.Span, IdHeaderOf(headers, isKey));

    /// <inheritdoc cref="TopicForm.FormOf"/>
    public static PartForm? FormOf(ReadOnlyMemory<byte>? part, IEnumerable<RecordHeader>? headers, bool isKey) =>
        TopicForm.FormOf(part.GetValueOrDefault().Span, IdHeaderOf(headers, isKey));

    /// <summary>True if a text begins as a JSON object does, with a name in double quotes.</summary>
    public static bool BeginsObject(ReadOnlySpan<byte> text) =>
        text.TrimStart(" \t\r\n"u8) is [(byte)'{', .. var rest]
        && rest.TrimStart(" \t\r\n"u8) is [] or [(byte)'"' or (byte)'}', ..];

    /// <summary>Returns the warning for a tombstone in a topic that is not compacted.</summary>
    public static string IdleTombstoneWarning(string topic) =>
        $"Topic '{topic}' is not compacted, so the old values of the key stay until its retention deletes them. "
        + "A tombstone removes them only with cleanup.policy=compact.";
}
