using System.Buffers;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Protobuf;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas;

/// <summary>Converts between a stored key or value and the JSON that people see. The CLI, the search, the console and
/// the HTTP routes all use it, and differ only in how they find the schema of a <see cref="SchemaFrame"/>.</summary>
/// <remarks>Data that does not fit its schema throws <see cref="FormatException"/>.</remarks>
internal static class SchemaCodec
{
    /// <summary>Writes a key or value as JSON.</summary>
    /// <param name="header">The value of the record's header with the schema id; empty if the id is in the data.
    /// </param>
    /// <param name="withDefaults">True to show the fields that Protobuf leaves out of the bytes, such as a false.
    /// </param>
    /// <param name="withDates">True to show dates as text, and Protobuf's well-known types in short form.</param>
    public static void Decode(
        ParsedSchema schema, ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, JsonOutput output, bool withDefaults,
        WorkLimit? limit = null, bool withDates = false)
    {
        int start = PayloadStart(schema, data, header, out int[] path);
        schema.Decode(data[start..], path, output, limit, withDefaults, withDates);
    }

    /// <summary>Returns the full name of the record or message that some data is, or the title of its JSON Schema.
    /// </summary>
    public static string? TypeNameOf(ParsedSchema schema, ReadOnlySpan<byte> data, ReadOnlySpan<byte> header)
    {
        PayloadStart(schema, data, header, out int[] path);
        return schema is ParsedProtobuf file ? file.MessageAt(path).FullName[1..] : schema.Name;
    }

    /// <summary>Returns the bytes that precede each payload of a schema.</summary>
    /// <param name="message">The name of a Protobuf message; null for the first. Other languages have none.</param>
    public static byte[] PrefixOf(ParsedSchema schema, int id, string? message) =>
        new SchemaFrame(id, null).ToBytes((schema as ParsedProtobuf)?.PathOf(message) ?? []);

    /// <summary>Returns a clause that lists the messages of a Protobuf file with several, or else null. The first one
    /// is the default only for a user who has chosen the schema.</summary>
    public static string? DoubtOfMessage(ParsedSchema schema, string subject) =>
        schema is ParsedProtobuf { MessageNames: [_, _, ..] names }
            ? $"subject '{subject}' has several Protobuf messages ({string.Join(", ", names)})"
            : null;

    /// <summary>Converts JSON to a key or value with the schema id and the Protobuf message of a model.</summary>
    /// <param name="model">Another key or value of this schema, or the result of <see cref="PrefixOf"/>.</param>
    /// <param name="header">As for <see cref="Decode"/>. With a header, the result is the payload alone.</param>
    /// <param name="isKey">True to leave out Protobuf's defaults, as its libraries do. Kafka compares keys by their
    /// bytes, so a key with an explicit 0 would not replace the one that an application wrote.</param>
    /// <exception cref="InvalidDataException">The schema has a rule for writers. This is no mistake in the data, so a
    /// caller must not send the data in another form instead.</exception>
    public static byte[] Encode(
        ParsedSchema schema, ReadOnlyMemory<byte> json, ReadOnlySpan<byte> model, ReadOnlySpan<byte> header, bool isKey,
        WorkLimit? limit = null, bool checksUnits = false)
    {
        if (schema.RefusalToWrite is { } refusal)
        {
            throw new InvalidDataException(refusal);
        }

        ArrayBufferWriter<byte> output = new();
        output.Write(model[..PayloadStart(schema, model, header, out int[] path)]);
        schema.Encode(json, path, output, limit, omitsDefaults: isKey, checksUnits);
        return output.WrittenSpan.ToArray();
    }

    private static int PayloadStart(
        ParsedSchema schema, ReadOnlySpan<byte> data, ReadOnlySpan<byte> header, out int[] path) =>
        SchemaFrame.Require(data, header).PayloadStart(data, header, schema is ParsedProtobuf, out path);
}
