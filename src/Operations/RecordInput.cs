using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations;

/// <summary>The rules for a key or value that a person gives to <c>produce</c> or to the HTTP route. The front ends
/// differ only in how they ask the registry, and in the option or field that their advice names.</summary>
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

    /// <summary>Returns the warning for a plain key or value in a topic that has a subject for it. Returns null for a
    /// value if the topic is meant for plain JSON.</summary>
    /// <param name="isJsonSchema">True if the latest version of the subject is a JSON Schema.</param>
    /// <param name="validation">Reads the topic's validation, which can cost a request.</param>
    public static async Task<string?> PlainWarningAsync(
        string topic, bool isKey, string subject, bool isJsonSchema, Func<Task<SchemaValidation?>> validation) =>
        !isKey && isJsonSchema && await validation() is { AllowsPlainJson: true }
            ? null
            : $"The {(isKey ? "key" : "value")} has no schema, but topic '{topic}' has the subject '{subject}'. "
                + "Consumers that expect a schema fail at such a record"
                + (isKey ? ", and it neither replaces nor deletes a key with a schema." : ".");

    /// <summary>Returns the warning for a tombstone in a topic that is not compacted.</summary>
    public static string IdleTombstoneWarning(string topic) =>
        $"Topic '{topic}' is not compacted, so the old values of the key stay until its retention deletes them. "
        + "A tombstone removes them only with cleanup.policy=compact.";
}
