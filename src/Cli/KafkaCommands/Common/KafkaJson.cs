using System.Text.Json;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Reads the JSON files of Kafka's tools and writes their one-line JSON output.</summary>
internal static class KafkaJson
{
    /// <summary>Reads the list in a file of the form <c>{"version": 1, "NAME": [...]}</c>.</summary>
    public static List<T> ReadList<T>(string path, string name, Func<JsonElement, T> read)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(TextFile.Read(path));
            return document.RootElement.TryGetProperty("version", out JsonElement version) && version.GetInt32() != 1
                ? throw new CommandException($"Not supported version field value {version}")
                : [.. document.RootElement.Field(name).EnumerateArray().Select(read)];
        }
        catch (JsonException error)
        {
            throw new CommandException("The input string is not a valid JSON. Unexpected character or end-of-input "
                + $"at [Source: {path}; line: {error.LineNumber + 1}, column: {error.BytePositionInLine + 1}]: "
                + error.Message.Split(" LineNumber:")[0]);
        }
        catch (InvalidOperationException error)
        {
            throw new CommandException($"Expected another type of JSON value than received in {path}: {error.Message}");
        }
    }

    public static JsonElement Field(this JsonElement owner, string name) =>
        owner.TryGetProperty(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null
            ? value
            : throw new CommandException(
                $"Missing {name} field: no such field exists in {TextFile.Excerpt(owner.GetRawText())}");

    public static TopicPartition Partition(JsonElement entry) =>
        new(entry.Field("topic").GetString()!, entry.Field("partition").GetInt32());

    public static string Quote(string? text) => JsonText.Of(json => json.WriteStringValue(text));

    public static string Of(IMessage message, short version) => JsonText.Of(json => message.WriteJson(json, version));
}
