using System.Globalization;
using System.Text.Json;

namespace KRaftSharp.Broker.Events;

/// <summary>The wording that events share.</summary>
internal static class EventText
{
    private const int MaxListed = 20;

    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    public static string Seconds(long ms) => ms < 1000
        ? $"{ms} ms"
        : string.Create(CultureInfo.InvariantCulture, $"{ms / 1000.0:0.#} s");

    /// <summary>Lists the first items, and counts the rest.</summary>
    public static string List(IReadOnlyCollection<string> items, int max = MaxListed) =>
        string.Join(", ", items.Take(max)) + (items.Count > max ? $", and {items.Count - max} more" : "");

    /// <summary>Returns Kafka's spelling of a constant, such as DESCRIBE_CONFIGS.</summary>
    public static string NameOf(Enum value) => JsonNamingPolicy.SnakeCaseUpper.ConvertName(value.ToString());
}
