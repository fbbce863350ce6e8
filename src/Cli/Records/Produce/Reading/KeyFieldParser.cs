using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Cli.Records.Produce.Reading;

/// <summary>Reads a line of JSON whose key is one of its fields.</summary>
/// <param name="path">The field's name, or names with dots between them. It may begin with <c>$.</c>.</param>
/// <param name="needsKey">False to send a line without the field as a record without a key.</param>
internal sealed class KeyFieldParser(string path, bool needsKey) : RecordParser
{
    private readonly string[] _names = (path.StartsWith("$.", StringComparison.Ordinal) ? path[2..] : path).Split('.');

    /// <summary>True if a line is a JSON object that has a key at this path.</summary>
    public static bool HasField(ReadOnlyMemory<byte> line, string path)
    {
        try
        {
            return new KeyFieldParser(path, needsKey: false).TextOfField(line) is not null;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    public override ProducerRecord Parse(ReadOnlyMemory<byte> line, ProducerRecord template)
    {
        byte[]? text = TextOfField(line);
        if (text is null && needsKey)
        {
            throw new FormatException(
                $"the field '{path}' is missing or null in '{TextFile.Excerpt(Encoding.UTF8.GetString(line.Span))}'; "
                + "correct --key-field, or send such lines without a key with --allow-missing-key");
        }

        return text is null ? template with { Value = line } : template with { Key = text, Value = line };
    }

    private static JsonElement? Member(JsonElement? owner, string name) =>
        owner is { ValueKind: JsonValueKind.Object } map && map.TryGetProperty(name, out JsonElement found)
            ? found
            : null;

    /// <summary>Returns the content of a string, or any other value as it is written.</summary>
    private byte[]? TextOfField(ReadOnlyMemory<byte> line)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(line);
            JsonElement? root = document.RootElement;
            return (Member(root, path) ?? _names.Aggregate(root, Member)) switch
            {
                null or { ValueKind: JsonValueKind.Null } => null,
                { ValueKind: JsonValueKind.String } text => Encoding.UTF8.GetBytes(text.GetString()!),
                { } other => JsonMarshal.GetRawUtf8Value(other).ToArray(),
            };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException($"invalid JSON: {error.Message}", error);
        }
    }
}
