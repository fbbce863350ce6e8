using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>The only one of our changed defaults that Kafka's recorded answers show: the flush of each record.
/// </summary>
internal static partial class ChangedDefaults
{
    private const string Kafkas = "9223372036854775807";

    /// <summary>True for the two values of a config, or of its synonym, that differ by that default.</summary>
    public static bool Explain(JsonObject recorded, JsonObject ours) =>
        recorded["name"]?.ToString() is "flush.messages" or "log.flush.interval.messages"
        && recorded["value"]?.ToString() == Kafkas && ours["value"]?.ToString() == "1";

    /// <summary>The same for a line of the differential tester.</summary>
    public static bool Explain(JsonNode? difference) => Line().IsMatch(difference?.ToString() ?? "");

    [GeneratedRegex($"""name=(log\.flush\.interval|flush)\.messages\]\.value: reference "{Kafkas}", candidate "1"$""")]
    private static partial Regex Line();
}
