using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Telemetry;

/// <summary>One client-metrics resource: client selectors, metric prefixes and push interval (KIP-714).</summary>
internal sealed class MetricsSubscription
{
    public const int DefaultIntervalMs = 300_000;

    private static readonly TimeSpan MaxBacktracking = TimeSpan.FromMilliseconds(100);

    private readonly List<(string Selector, Regex? Pattern)> _selectors;

    private MetricsSubscription(
        IReadOnlyList<string> metrics, int intervalMs, List<(string Selector, Regex? Pattern)> selectors)
    {
        Metrics = metrics;
        IntervalMs = intervalMs;
        _selectors = selectors;
    }

    /// <summary>Prefixes of metric names; "*" for all.</summary>
    public IReadOnlyList<string> Metrics { get; }

    public int IntervalMs { get; }

    /// <param name="configs">The resource's configs, already validated by the controller.</param>
    public static MetricsSubscription Parse(IReadOnlyDictionary<string, string> configs)
    {
        string? interval = ConfigValue.Normalize(
            ClientMetricsConfigs.All["interval.ms"], configs.GetValueOrDefault("interval.ms"));
        return new MetricsSubscription(
            [.. ConfigValue.ParseList(configs.GetValueOrDefault("metrics") ?? "")],
            int.TryParse(interval, NumberStyles.Integer, CultureInfo.InvariantCulture, out int intervalMs)
                ? intervalMs
                : DefaultIntervalMs,
            [.. ConfigValue.ParseList(configs.GetValueOrDefault("match") ?? "").Select(ParseSelector)]);
    }

    /// <summary>True when every selector fully matches its attribute, or there are no selectors.</summary>
    public bool Matches(ClientAttributes client) => _selectors.TrueForAll(selector =>
        client.Value(selector.Selector) is { } value && IsMatch(selector.Pattern, value));

    private static (string Selector, Regex? Pattern) ParseSelector(string text)
    {
        int equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals < 0
            ? (text, null)
            : (text[..equals].Trim(), TryParsePattern(text[(equals + 1)..].Trim()));
    }

    private static bool IsMatch(Regex? pattern, string value)
    {
        try
        {
            return pattern?.IsMatch(value) == true;
        }
        catch (RegexMatchTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Returns null, which matches nothing, if the pattern is invalid.</summary>
    private static Regex? TryParsePattern(string text)
    {
        try
        {
            Regex whole = new JavaPattern(text, MaxBacktracking).Whole;
            return (PatternCost.Check($"{whole}") is null ? TryLinear($"{whole}") : null) ?? whole;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    // Returns null if the linear-time engine does not support the pattern. Kafka accepts Java's patterns, which can
    // have lookarounds and backreferences, and this engine has neither.
    private static Regex? TryLinear(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (NotSupportedException)
        {
            return null;
        }
    }
}
