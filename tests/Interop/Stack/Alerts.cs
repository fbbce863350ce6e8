using System.Text.Json;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>Asks Prometheus which shipped alerts fire if the metrics stay as they are. Some rules wait for longer
/// than the whole check takes.</summary>
internal static class Alerts
{
    private const int Minutes = 20;

    private static readonly TimeSpan Calm = TimeSpan.FromMinutes(1);

    private static readonly string Rules = Repository.PathOf("docs", "alerts.yml");

    // A full disk of the machine says nothing about the applications. The count of recent rebalances cannot stay as it
    // is: Connect rebalances five times at its start, and those leave the metric's window before the rule fires.
    private const string Firing =
        "ALERTS{alertstate='firing',alertname!~'KafkaDiskFilling|KafkaGroupKeepsRebalancing'}";

    /// <summary>Returns promtool's report, or null if no alert fires.</summary>
    public static async Task<string?> FindAsync(StackNodes cluster, string backupMetrics)
    {
        string rules = await File.ReadAllTextAsync(Rules);
        string[] pages = [.. await ScrapeAsync(cluster), await File.ReadAllTextAsync(backupMetrics)];
        var series =
            from page in pages.Index()
            from line in page.Item.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            let name = line.Split('{', ' ')[0]
            where name != "#" && rules.Contains(name, StringComparison.Ordinal)
            let end = line.LastIndexOf(' ')
            select new
            {
                series = $"{name}{{job='stack',instance='{page.Index}',{line[name.Length..end].Trim('{', '}')}}}",

                // From 0, so that a counter has risen.
                values = "0" + string.Concat(Enumerable.Repeat(line[end..], Minutes)),
            };
        Assert.NotEmpty(series);
        await File.WriteAllTextAsync(cluster.PathOf("alerts-test.yml"), $$"""
            rule_files: [{{JsonSerializer.Serialize(Rules)}}]
            tests:
              - interval: 1m
                input_series: {{JsonSerializer.Serialize(series)}}
                promql_expr_test: [{expr: "{{Firing}}", eval_time: {{Minutes}}m, exp_samples: []}]
            """);
        return (await Record.ExceptionAsync(
            () => Shell.RunAsync("promtool", ["test", "rules", cluster.PathOf("alerts-test.yml")])))?.Message;
    }

    /// <summary>Stands in for the alert about repeated rebalances. Returns null if no group rebalances for a while.
    /// </summary>
    public static async Task<string?> FindRebalanceAsync(StackNodes cluster)
    {
        string[] before = await RebalanceCountersAsync(cluster);
        await Task.Delay(Calm);
        string[] after = await RebalanceCountersAsync(cluster);
        return after.SequenceEqual(before) ? null : $"a group keeps rebalancing:\n{string.Join('\n', after)}";
    }

    private static async Task<string[]> RebalanceCountersAsync(StackNodes cluster)
    {
        string[] counters =
        [
            .. from page in await ScrapeAsync(cluster)
               from line in page.Split('\n')
               where !line.StartsWith('#') && line.Contains("_rebalance_count_total", StringComparison.Ordinal)
               select line,
        ];
        Assert.NotEmpty(counters);
        return counters;
    }

    private static async Task<string[]> ScrapeAsync(StackNodes cluster)
    {
        using HttpClient http = new();
        return await Task.WhenAll(Enumerable.Range(1, LocalNodes.Count)
            .Select(node => http.GetStringAsync(new Uri($"http://{cluster.AdminAddressOf(node)}/metrics"))));
    }
}
