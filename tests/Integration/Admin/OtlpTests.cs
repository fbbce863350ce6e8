using System.Net;
using System.Text;
using KRaftSharp.Server.Admin.Metrics;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The export of metrics to an OTLP collector over HTTP.</summary>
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
        await using OtlpExport export = new([source], address, 1, TimeProvider.System, NullLogger.Instance);
        using HttpListener collector = new();
        collector.Prefixes.Add($"http://{address.Authority}/");
        collector.Start();
        byte[] last = [];
        _ = Task.Run(async () =>
        {
            while (collector.IsListening)
            {
                await TakeAsync(collector, body => last = body);
            }
        });

        foreach (int groups in new[] { 2, 5000, 1 })
        {
            source.Groups = groups;
            Assert.True(await export.ExportAsync());
            Assert.Equal(groups, last.AsSpan().Count("consumergroup"u8));
        }

        Assert.False(ProxySpy.WasQueriedFor(address.Port));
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
