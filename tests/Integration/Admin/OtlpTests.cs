using System.Diagnostics;
using System.Net;
using System.Text;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum;
using KRaftSharp.Server.Admin.Metrics;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The export of metrics to an OTLP collector over HTTP.</summary>
[Trait("Category", "Slow")]
public sealed class OtlpTests
{
    [Fact]
    public async Task Export_NodeStops_CollectorHasTheMetrics()
    {
        using HttpListener collector = new();
        string address = $"http://127.0.0.1:{TestServer.FreePort()}";
        collector.Prefixes.Add(address + "/");
        collector.Start();
        Task<byte[]> received = TakeAsync(collector);
        await using (await TestServer.StartAsync(("kraftsharp.otlp.endpoint", $"{address}/v1/metrics")))
        {
        }

        byte[] export = await received.WaitAsync(TimeSpan.FromSeconds(20));
        string names = Encoding.Latin1.GetString(export);
        foreach (string name in new[]
        {
            "kafka_controller_kafkacontroller_activecontrollercount", "kafka_server_raftmetrics_high_watermark",
            "kafka_network_requestmetrics_requests_total", "service.instance.id", "kraftsharp",
            "kafka.cluster.id", $"{new Prng(1).NextUuid()}-1",
        })
        {
            Assert.Contains(name, names, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Export_SeriesAppearGrowAndDisappear_SendsExactlyTheCurrentOnesWithoutAProxy()
    {
        Uri address = new($"http://127.0.0.1:{ProxySpy.WatchFreePort()}/v1/metrics");
        LagSource source = new();
        await using OtlpExport export = new(
            [source], address, ("a", 1), TimeProvider.System,
            ConditionLog.NewBoard(TimeProvider.System, NullLogger.Instance));
        using HttpListener collector = new();
        collector.Prefixes.Add($"http://{address.Authority}/");
        collector.Start();
        List<byte[]> requests = [];
        _ = Task.Run(async () =>
        {
            while (collector.IsListening)
            {
                await TakeAsync(collector, requests.Add);
            }
        });

        foreach (int groups in new[] { 2, 5000, 80_000, 1 })
        {
            source.Groups = groups;
            requests.Clear();
            Assert.True(await export.ExportAsync());
            Assert.Equal(groups, requests.Sum(body => body.AsSpan().Count("consumergroup"u8)));
            Assert.All(requests, body => Assert.InRange(body.Length, 1, 1024 * 1024));
        }

        Assert.False(ProxySpy.WasQueriedFor(address.Port));
    }

    [Fact]
    public async Task Export_NobodyListens_NamesTheCause()
    {
        string? cause = null;
        using HttpClient client = new(new ExportWitness(new HttpClient(), text => cause = text));

        await Assert.ThrowsAsync<HttpRequestException>(
            () => client.GetAsync(new Uri($"http://127.0.0.1:{TestServer.FreePort()}/v1/metrics")));

        Assert.Contains("refused", cause);
    }

    [Fact]
    public async Task Export_StandardVariables_OverrideTheResource()
    {
        using HttpListener collector = new();
        string address = $"http://127.0.0.1:{TestServer.FreePort()}";
        collector.Prefixes.Add(address + "/");
        collector.Start();
        DirectoryInfo data = Directory.CreateTempSubdirectory("kraftsharp-test-");
        string[] arguments = [typeof(Cli.Tool).Assembly.Location, "server", "--data", data.FullName];
        using Process process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["KAFKA_LISTENERS"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{TestServer.FreePort()}",
                ["KAFKA_KRAFTSHARP_ADMIN_LISTENERS"] = "",
                ["KAFKA_SCHEMA_REGISTRY_LISTENERS"] = "",
                ["KAFKA_KRAFTSHARP_OTLP_ENDPOINT"] = $"{address}/v1/metrics",
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "500",
                ["OTEL_SERVICE_NAME"] = "orders-kafka",
                ["OTEL_RESOURCE_ATTRIBUTES"] = "service.instance.id=first%20node,service.name=overridden",
            },
        })!;
        try
        {
            string export = Encoding.Latin1.GetString(await TakeAsync(collector).WaitAsync(TimeSpan.FromMinutes(2)));
            Assert.Contains("orders-kafka", export, StringComparison.Ordinal);
            Assert.Contains("first node", export, StringComparison.Ordinal);
            Assert.DoesNotContain("overridden", export, StringComparison.Ordinal);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
            data.Delete(recursive: true);
        }
    }

    private static async Task<byte[]> TakeAsync(HttpListener collector, Action<byte[]>? beforeResponse = null)
    {
        HttpListenerContext context = await collector.GetContextAsync();
        Assert.Equal("application/x-protobuf", context.Request.ContentType);
        Assert.Equal("/v1/metrics", context.Request.Url!.AbsolutePath);
        using MemoryStream body = new();
        await context.Request.InputStream.CopyToAsync(body);
        beforeResponse?.Invoke(body.ToArray());
        context.Response.StatusCode = 200;
        context.Response.Close();
        return body.ToArray();
    }

    /// <summary>A metric whose series appear only with a refresh, as those of groups do.</summary>
    private sealed class LagSource : IMetricsSource
    {
        private int _refreshed;

        public int Groups { get; set; }

        public ValueTask RefreshAsync()
        {
            _refreshed = Groups;
            return ValueTask.CompletedTask;
        }

        public void Write(MetricsSink sink)
        {
            sink.Metric("lag", "gauge", "Lag.");
            for (int i = 0; i < _refreshed; i++)
            {
                sink.Sample("lag", i, "consumergroup", $"{i}");
            }
        }
    }
}
