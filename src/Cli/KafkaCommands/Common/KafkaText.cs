using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using KRaftSharp.Client;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Patterns;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The conventions of Kafka's tools for lists, names, numbers and patterns.</summary>
internal static class KafkaText
{
    public static string Joined<T>(this IEnumerable<T> items, string separator = ",") => string.Join(separator, items);

    public static string Plural(int count) => count == 1 ? "" : "s";

    /// <summary>Converts <c>DescribeConfigs</c> to <c>DESCRIBE_CONFIGS</c>.</summary>
    public static string Constant(object name) => JsonNamingPolicy.SnakeCaseUpper.ConvertName($"{name}");

    /// <summary>Finds an enum member, ignoring case and underscores.</summary>
    public static T? Member<T>(string text)
        where T : struct, Enum => Enum.GetValues<T>().Select(one => (T?)one).FirstOrDefault(one => $"{one}".Equals(
            text.Trim().Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase));

    public static int ParseInt(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int number)
        ? number
        : throw new FormatException($"Not a number. For input string: \"{text}\"");

    public static bool IsTrue(this Dictionary<string, string> properties, string key) =>
        "true".Equals(properties.GetValueOrDefault(key)?.Trim(), StringComparison.OrdinalIgnoreCase);

    public static string Lower(bool value) => value ? "true" : "false";

    public static Uuid ParseUuid(string? text, string option) => Uuid.TryParse(text, out Uuid id)
        ? id
        : throw new CommandException($"Failed to parse --{option}: Input string `{text}` is not decoded as the "
            + "expected 16 bytes of a base64-encoded UUID");

    public static IEnumerable<TopicPartition> Sorted(this IEnumerable<TopicPartition> partitions) =>
        partitions.OrderBy(one => one.Topic, StringComparer.Ordinal).ThenBy(one => one.Partition);

    public static IEnumerable<TopicPartition> AllPartitions(this TopicView topic) =>
        topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index));

    public static void RejectDuplicates<T>(this IEnumerable<T> items, string message)
    {
        string duplicates = items.GroupBy(item => item).Where(same => same.Count() > 1).Select(x => x.Key).Joined();
        CommandException.ThrowIf(duplicates != "", $"{message}: {duplicates}");
    }

    /// <summary>Returns a filter for whole names. A comma separates alternatives; null matches all.</summary>
    public static Func<string, bool> TopicFilter(string? pattern) => pattern is null
        ? _ => true
        : WholeMatch(pattern.Replace(',', '|').Replace(" ", "", StringComparison.Ordinal).Trim('"', '\'')).IsMatch;

    public static Regex WholeMatch(string pattern) => Pattern(pattern).Whole;

    public static JavaPattern Pattern(string text)
    {
        try
        {
            return new JavaPattern(text);
        }
        catch (ArgumentException error)
        {
            throw new CommandException($"{text} is an invalid regex. {error.Message}.");
        }
    }

    /// <summary>Orders items like the keys of a Java HashMap, in which Kafka prints configs on one line.</summary>
    public static IEnumerable<T> InHashOrder<T>(this IReadOnlyCollection<T> items, Func<T, string> key, int buckets)
        => InHashOrder(items, item => CoordinatorPartition.HashOf(key(item)), buckets);

    /// <summary>Orders items like a Java HashMap whose keys are partitions.</summary>
    public static IEnumerable<T> InHashOrder<T>(this IReadOnlyCollection<T> items, Func<T, TopicPartition> key) =>
        InHashOrder(items, item => HashOf(key(item)), buckets: 16);

    private static int HashOf(TopicPartition partition) =>
        unchecked((31 * (31 + partition.Partition)) + CoordinatorPartition.HashOf(partition.Topic));

    private static IEnumerable<T> InHashOrder<T>(IReadOnlyCollection<T> items, Func<T, int> hashOf, int buckets)
    {
        while (items.Count * 4 > buckets * 3)
        {
            buckets *= 2;
        }

        return items.OrderBy(item =>
        {
            int hash = hashOf(item);
            return (hash ^ (hash >>> 16)) & (buckets - 1);
        });
    }
}
