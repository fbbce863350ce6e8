using System.Text.Json;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client;

namespace KRaftSharp.Cli.Partitions;

/// <summary>A reassignment plan in the JSON format of Kafka's tools.</summary>
internal static class ReassignmentPlan
{
    /// <exception cref="InvalidDataException">The file is not a valid plan.</exception>
    public static Dictionary<TopicPartition, IReadOnlyList<int>> Read(FileInfo file, Action<string> warn)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(TextFile.Read(file.FullName), new JsonDocumentOptions
            {
                AllowTrailingCommas = true,
                AllowDuplicateProperties = false,
                CommentHandling = JsonCommentHandling.Skip,
            });
            JsonElement[] entries =
                [.. Field(document.RootElement, "partitions", JsonValueKind.Array).EnumerateArray()];
            if (entries.Any(entry => entry.TryGetProperty("log_dirs", out JsonElement dirs)
                && dirs.ValueKind == JsonValueKind.Array && dirs.EnumerateArray().Any(dir => !dir.ValueEquals("any"))))
            {
                warn($"{file.Name}: \"log_dirs\" has no effect; this command moves replicas only between brokers");
            }

            return entries.ToDictionary(
                entry => new TopicPartition(
                    Field(entry, "topic", JsonValueKind.String).GetString()!,
                    Whole(Field(entry, "partition", JsonValueKind.Number), "partition")),
                IReadOnlyList<int> (entry) =>
                    [.. Field(entry, "replicas", JsonValueKind.Array).EnumerateArray()
                        .Select(id => Whole(id, "replicas"))]);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException
            or FormatException or ArgumentException)
        {
            throw new InvalidDataException(
                $"{file.Name} is not a plan like {{\"partitions\": [{{\"topic\": \"a\", \"partition\": "
                + $"0, \"replicas\": [1, 2]}}]}}: {error.Message}");
        }
    }

    /// <summary>Returns the plan as a page whose JSON form <see cref="Read"/> accepts.</summary>
    public static Page Show(
        IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>> plan,
        IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>> current)
    {
        Report partitions = new("topic", "partition", "current", "replicas", "copies");
        foreach ((TopicPartition partition, IReadOnlyList<int> replicas) in plan.OrderBy(
            pair => pair.Key.Topic, StringComparer.Ordinal).ThenBy(pair => pair.Key.Partition))
        {
            bool isSame = replicas.SequenceEqual(current[partition]);
            int copies = replicas.Except(current[partition]).Count();
            partitions.Add(
                partition.Topic, partition.Partition, Cell.Ids(current[partition]),
                Cell.Ids(replicas).As(isSame ? Tone.Dim : Tone.Plain),
                ((Cell)copies).As(copies > 0 ? Tone.Warning : Tone.Dim));
        }

        return new Page("version", 1) { Title = $"plan: partitions {plan.Count}" }.Add("partitions", partitions);
    }

    private static JsonElement Field(JsonElement owner, string name, JsonValueKind kind)
    {
        if (!owner.TryGetProperty(name, out JsonElement value) || value.ValueKind == JsonValueKind.Null)
        {
            throw new FormatException($"\"{name}\" is missing in {TextFile.Excerpt(owner.GetRawText())}");
        }

        return value.ValueKind == kind ? value : throw Wrong(value, name, $"{kind}".ToLowerInvariant());
    }

    private static int Whole(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int number)
            ? number
            : throw Wrong(value, name, "integer");

    private static FormatException Wrong(JsonElement value, string name, string type) =>
        new($"\"{name}\" has {TextFile.Excerpt(value.GetRawText())}, which is no {type}");
}
