using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using KRaftSharp.Registry.Api;

namespace KRaftSharp.Tests;

/// <summary>Replays one case whose responses were recorded from Confluent's registry.</summary>
/// <remarks>In a recording, ~ is a prefix that makes names unique, $id1 is a value that the first response
/// determines, and ** is any text.</remarks>
internal sealed partial class RecordedCase(string prefix, Func<RegistryRequest, Task<RegistryResponse>> send)
{
    private readonly Dictionary<string, string> _bound = [];

    public static string[] Lines(string name)
    {
        using StreamReader reader = new(new GZipStream(
            typeof(RecordedCase).Assembly.GetManifestResourceStream(name + ".jsonl")!, CompressionMode.Decompress));
        return reader.ReadToEnd().Split('\n');
    }

    public static JsonNode[] Read(string name) => Array.ConvertAll(Lines(name), line => JsonNode.Parse(line)!);

    public static async Task RunAllAsync(
        IEnumerable<string> lines, string prefix, Func<RegistryRequest, Task<RegistryResponse>> send)
    {
        foreach ((int index, string line) in lines.Index())
        {
            await new RecordedCase($"{prefix}x{index}x", send).RunAsync(line);
        }
    }

    [GeneratedRegex(@"\$(id|guid)\d+")]
    private static partial Regex Placeholder();

    // Confluent's registry accepts these changes of a logical type. Ours rejects them on purpose, because readers would
    // get other values than were written.
    private static bool ChangesValues(string name, string level) => name.Split(',')[0] switch
    {
        "avro: millis become micros" or "avro: decimal gets another scale" => true,
        "avro: decimal gets more digits" => level != "BACKWARD",
        _ => false,
    };

    private static JsonObject Step(string request, JsonObject body) =>
        new() { ["send"] = request, ["body"] = body, ["status"] = 200 };

    private async Task RunAsync(string line)
    {
        JsonNode recorded = JsonNode.Parse(line.Replace("~", prefix))!;
        IEnumerable<JsonNode?> steps = recorded["steps"]?.AsArray() ?? StepsOfPair(recorded);
        foreach (JsonNode step in steps.Concat(recorded["undo"]?.AsArray() ?? []).OfType<JsonNode>())
        {
            RegistryResponse response = await send(RequestOf(step));
            string text = Encoding.UTF8.GetString(response.Body);
            Assert.True(
                response.Status == ((int?)step["status"] ?? response.Status) && HasBody(step, response),
                $"{recorded["case"]}: {step.ToJsonString()} got {response.Status} {response.ContentType} {text}");
        }
    }

    private IEnumerable<JsonNode?> StepsOfPair(JsonNode pair)
    {
        yield return Level("NONE");
        foreach (JsonNode? old in (pair["old"] as JsonArray)?.ToArray() ?? [pair["old"]])
        {
            yield return Step($"POST /subjects/{prefix}/versions", Schema(old));
        }

        foreach ((string level, JsonNode? fits) in pair["compatible"]!.AsObject())
        {
            yield return Level(level);
            JsonObject check = Step($"POST /compatibility/subjects/{prefix}/versions", Schema(pair["new"]));
            bool isCompatible = (bool)fits! && !ChangesValues($"{pair["case"]}", level);
            check["json"] = new JsonObject { ["is_compatible"] = isCompatible };
            yield return check;
        }

        JsonObject Level(string level) => Step($"PUT /config/{prefix}", new() { ["compatibility"] = level });

        JsonObject Schema(JsonNode? text) => new() { ["schemaType"] = $"{pair["type"]}", ["schema"] = $"{text}" };
    }

    private string Fill(string text) =>
        Placeholder().Replace(text, name => _bound.GetValueOrDefault(name.Value, name.Value));

    private RegistryRequest RequestOf(JsonNode step)
    {
        string[] line = Fill($"{step["send"]}").Split(' ', 2);
        string body = Fill(step["body"]?.ToJsonString() ?? $"{step["raw"]}");
        return new(line[0], line[1], Encoding.UTF8.GetBytes(body))
        {
            Accept = Header("Accept"),
            ContentType = Header("Content-Type"),
        };

        string? Header(string name) =>
            step["headers"] is JsonObject given && given.ContainsKey(name) ? (string?)given[name] : MediaTypes.V1;
    }

    private bool HasBody(JsonNode step, RegistryResponse response)
    {
        if (step["json"] is not { } expected)
        {
            return true;
        }

        JsonNode? actual = JsonNode.Parse(response.Body);
        if (actual is JsonArray items)
        {
            actual = new JsonArray([.. items.Where(item => step["mine"] is null || $"{item}".Contains(prefix))
                .OrderBy(item => step["sort"] is null ? "" : $"{item}", StringComparer.Ordinal)
                .Select(item => item!.DeepClone())]);
        }

        string type = (string?)step["type"] ?? MediaTypes.V1;
        return (type == "*" || type == response.ContentType) && Matches(expected, actual);
    }

    private bool Matches(JsonNode? expected, JsonNode? actual) => (expected, actual) switch
    {
        (JsonObject left, JsonObject right) =>
            left.Count == right.Count && left.All(entry => Matches(entry.Value, right[entry.Key])),
        (JsonArray left, JsonArray right) => left.Count == right.Count && left.Zip(right, Matches).All(same => same),
        (JsonValue left, JsonValue right) when left.TryGetValue(out string? pattern) => Matches(pattern, $"{right}"),
        _ => JsonNode.DeepEquals(expected, actual),
    };

    private bool Matches(string pattern, string text) => Fill(pattern) switch
    {
        "$any" or "$time" => true,
        ['$', ..] name => !_bound.ContainsValue(text) && _bound.TryAdd(name, text),
        [.. var start, '*', '*'] => text.StartsWith(start, StringComparison.Ordinal),
        var whole => text == whole,
    };
}
