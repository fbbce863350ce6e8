using System.Text.Json.Nodes;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>Those of our changed defaults that Kafka's recorded answers show.</summary>
internal static class ChangedDefaults
{
    private static readonly (string Name, string Kafkas, string Ours)[] All =
    [
        ("flush.messages", "9223372036854775807", "1"),
        ("log.flush.interval.messages", "9223372036854775807", "1"),
        ("share.auto.offset.reset", "latest", "earliest"),
        ("share.isolation.level", "read_uncommitted", "read_committed"),
    ];

    /// <summary>True for the two values of a config, or of its synonym, that differ by such a default.</summary>
    public static bool Explain(JsonObject recorded, JsonObject ours) =>
        All.Contains(($"{recorded["name"]}", $"{recorded["value"]}", $"{ours["value"]}"));

    /// <summary>The same for a line of the differential tester.</summary>
    public static bool Explain(JsonNode? difference) => All.Any(one => $"{difference}".EndsWith(
        $"[name={one.Name}].value: reference \"{one.Kafkas}\", candidate \"{one.Ours}\"", StringComparison.Ordinal));
}
