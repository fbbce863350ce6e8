using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.KafkaCommands;

/// <summary>A command line with the result of Kafka's own tool. docs/internals/testing.md has the format.</summary>
internal sealed class RecordedCall(string[] lines)
{
    private static readonly (string Pattern, string Text)[] Placeholders =
    [
        (@"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "{uuid}"),
        (@"(?<![\w{.-])(?!LatestCoordinatorEpoch)(?=[\w-]*[A-Z])(?=[\w-]*[a-z0-9])[\w-]{22}(?![\w}-])", "{id}"),
        (@"\b20\d\d-\d\d-\d\d \d\d:\d\d:\d\d", "{time}"), (@"\b[12]\d{12}\b", "{ms}"), (" +", " "), (" ?\t ?", "\t"),
    ];

    public string CommandLine => lines[0][2..];

    public bool IsBackground => lines[0][0] == '&';

    public string Input => string.Concat(Marked('<').Select(line => line + "\n"));

    public IEnumerable<(string Name, string Text)> Files => lines.Index().Where(one => one.Item[0] == '@').Select(
        one => (one.Item[2..], string.Concat(
            lines.Skip(one.Index + 1).TakeWhile(line => line[0] == '|').Select(line => Content(line) + "\n"))));

    public static IEnumerable<RecordedCall> Parse(string scenario) => Regex.Split(scenario, "(?m)^(?=[$&] )").Skip(1)
        .Select(block => new RecordedCall(block.Split('\n', StringSplitOptions.RemoveEmptyEntries)));

    /// <summary>True if the output lacks a text that shows the end of some work in the background.</summary>
    public bool IsEarly(ToolRun run) =>
        Rules("until ").Any(text => !Normalize(run.Output).Contains(text, StringComparison.Ordinal));

    /// <summary>Compares the exit code, the output of a success, and half of the words of the error text.</summary>
    public string? FindDifference(ToolRun run)
    {
        string said = Normalize(run.Output + run.Error);
        string[] output = run.Code == 0 ? Comparable(Normalize(run.Output)) : [];
        string[] words = [.. Regex.Matches(Marked('!').FirstOrDefault(""), @"[\w.{}-]{3,}")
            .Select(word => word.Value.Trim('.')).Distinct(StringComparer.OrdinalIgnoreCase)];
        bool isSame = run.Code == int.Parse(Marked('=').Single(), CultureInfo.InvariantCulture)
            && output.SequenceEqual(Marked('>').Select(Normalize))
            && 2 * words.Count(word => said.Contains(word, StringComparison.OrdinalIgnoreCase)) >= words.Length;
        return isSame ? null : $"{string.Join('\n', lines)}\nOurs exits with {run.Code}:\n{said}";
    }

    private static string Content(string line) => line[Math.Min(2, line.Length)..];

    private static string Normalize(string text) =>
        Placeholders.Aggregate(text, (all, one) => Regex.Replace(all, one.Pattern, one.Text));

    private IEnumerable<string> Marked(char mark) => lines.Where(line => line[0] == mark).Select(Content);

    private IEnumerable<string> Rules(string name) =>
        Marked('%').Where(rule => rule.StartsWith(name, StringComparison.Ordinal)).Select(rule => rule[name.Length..]);

    private string[] Comparable(string output)
    {
        IEnumerable<string> kept = output.Split('\n').Select(line => line.TrimEnd())
            .Where(line => !Regex.IsMatch(line, @"^(?i:warn|warning|error)\b|Exception\b"))
            .Reverse().SkipWhile(line => line == "").Reverse();
        foreach (string[] rule in Rules("places").Select(_ => @"(Leader|Replicas|Isr): [\d,]+ => \1: n")
            .Concat(Rules("any ")).Select(rule => rule.Split(" => ", 2)))
        {
            kept = kept.Select(line => Regex.Replace(line, rule[0], Regex.Replace(rule[1], @"\\(\d)", "$${$1}")));
        }

        kept = kept.Where(line => Rules("lines ").All(pattern => Regex.IsMatch(line, pattern)));
        return [.. Rules("sort").Any() ? kept.Order(StringComparer.Ordinal) : kept];
    }
}
