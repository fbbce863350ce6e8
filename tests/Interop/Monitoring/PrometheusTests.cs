using System.Net;
using System.Text.Json.Nodes;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Monitoring;

/// <summary>The metrics, dashboards and alert rules as Prometheus itself evaluates them.</summary>
public sealed class PrometheusTests(MonitoredNodes cluster, ITestOutputHelper output)
    : IClassFixture<MonitoredNodes>, IDisposable
{
    private readonly HttpClient _http = new();

    public void Dispose() => _http.Dispose();

    [Fact]
    public Task AlertRules_GivenSeries_FireAsExpected()
    {
        Require.All(Installed.Prometheus);
        return Shell.RunAsync("promtool", ["test", "rules", "tests/Interop/Monitoring/alert-cases.yml"]);
    }

    [Fact]
    public async Task Prometheus_LiveCluster_FillsEveryPanelAndAlertsOnALostDisk()
    {
        Require.All(Installed.Prometheus);
        using MemberProcess prometheus = StartPrometheus();
        await cluster.CreateTopicAsync("orders");
        await cluster.ProduceAsync("orders", Enumerable.Range(0, 60).Select(i => $"{i}\t{i}"));
        await cluster.ToolAsync("consume", "orders", "--group", "g", "--from-beginning", "--until-end");
        await Wait.UntilAsync(() => HasDataAsync("sum(up) == 3"), prometheus.ToString);

        // These gauges exist only after such an election, and for a topic that a group has left. alert-cases.yml tests
        // their rules.
        string[] absent = ["kraftsharp_unclean_election_age_seconds", "kraftsharp_consumergroup_unassigned_lag"];
        string[] queries = [.. Dashboards.Queries().Except(absent)];
        foreach (string query in queries)
        {
            await Wait.UntilAsync(
                async () => await HasDataAsync(query) || Dashboards.Foreign().IsMatch(query), () => query);
        }

        output.WriteLine($"{queries.Length} queries; {queries.Count(Dashboards.Foreign().IsMatch)} need a JVM or pods");
        await UntilAsync(
            "sum(kafka_controller_kafkacontroller_activecontrollercount) == 1", "count(kafka_broker_info) == 3",
            "sum(kafka_topic_partitions) == 8", "sum(kafka_cluster_partition_replicascount) == 24",
            "sum(kafka_topic_partition_current_offset{topic='orders'}) == 60",
            "sum(kafka_consumergroup_current_offset) == 60", "count(kafka_server_raftmetrics_current_state) == 3",
            "sum(kafka_coordinator_group_groupmetadatamanager_numgroupsempty) == 1",
            "sum(kafka_server_kafkaserver_brokerstate) == 9", "10 < process_open_fds < process_max_fds",
            "absent(ALERTS{severity='critical'})");
        for (int node = 1; node <= ThreeNodes.Count; node++)
        {
            string text = await _http.GetStringAsync(new Uri($"http://{cluster.AdminAddressOf(node)}/metrics"));
            await Shell.RunAsync("promtool", ["check", "metrics"], text);
        }

        Directory.Move(cluster.PathOf("disk-2"), cluster.PathOf("removed"));

        await UntilAsync(
            Firing("KafkaLogDirectoryOffline"), "kafka_server_replicamanager_offlinereplicacount > 0",
            "sum(kafka_server_replicamanager_partitioncount) == 24", "ALERTS{alertname='KafkaUnderReplicated'}",
            "ALERTS{alertname='KafkaHealthFinding',code='offline-dirs',severity='warning'}");
        if (Dashboards.Strimzi is not null)
        {
            await UntilAsync(Firing("OfflineLogDirectoryCount"), "ALERTS{alertname='UnderReplicatedPartition'}");
        }

        static string Firing(string name) =>
            $"ALERTS{{alertname='{name}',alertstate='firing',kubernetes_pod_name='shop-kafka-2'}}";
    }

    private MemberProcess StartPrometheus()
    {
        foreach ((int index, string rules) in Dashboards.Rules().Index())
        {
            File.WriteAllText(cluster.PathOf($"rules-{index}.yml"), rules);
        }

        var targets = Enumerable.Range(1, ThreeNodes.Count).Select(node =>
            $"{{targets: ['{cluster.AdminAddressOf(node)}'], labels: {{namespace: shop, strimzi_io_cluster: shop, "
            + $"strimzi_io_name: shop-kafka, kubernetes_pod_name: shop-kafka-{node}, container: kafka}}}}");
        File.WriteAllText(cluster.PathOf("prometheus.yml"), $$"""
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ['rules-*.yml']
            scrape_configs: [{job_name: kraftsharp, static_configs: [{{string.Join(", ", targets)}}]}]
            """);
        string[] arguments =
        [
            $"--config.file={cluster.PathOf("prometheus.yml")}", $"--storage.tsdb.path={cluster.PathOf("prometheus")}",
            $"--web.listen-address=127.0.0.1:{cluster.SparePort}",
        ];
        return new MemberProcess("prometheus", arguments, new Dictionary<string, string>());
    }

    private async Task UntilAsync(params string[] queries)
    {
        foreach (string query in queries)
        {
            await Wait.UntilAsync(() => HasDataAsync(query), () => query);
            output.WriteLine(query);
        }
    }

    private async Task<bool> HasDataAsync(string query)
    {
        try
        {
            Uri url = new($"http://127.0.0.1:{cluster.SparePort}/api/v1/query?query={Uri.EscapeDataString(query)}");
            return JsonNode.Parse(await _http.GetStringAsync(url))!["data"]!["result"]!.AsArray().Count > 0;
        }
        catch (HttpRequestException error) when (error.StatusCode is null or HttpStatusCode.ServiceUnavailable)
        {
            return false; // Prometheus is starting.
        }
    }
}
