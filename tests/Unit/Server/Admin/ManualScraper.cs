using System.Buffers;
using System.Text;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Security;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Tests.Unit.Broker;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Server.Admin;

/// <summary>Scrapes the metrics of groups, partitions and the health from a <see cref="ManualCluster"/>.</summary>
internal sealed class ManualScraper : IDisposable
{
    private readonly ManualCluster _cluster;
    private readonly NodeSecurity _security;
    private readonly AdminServices _services;
    private readonly IMetricsSource[] _sources;

    public ManualScraper(ManualCluster cluster, int id)
    {
        (KafkaNode node, TimeProvider time) = (cluster.Nodes[id], cluster.Time);
        _cluster = cluster;
        _security = new(node.Config, () => node.Image, null, time, NullLogger.Instance, node.Conditions);
        AdminOptions options = AdminOptions.From(node.Config);
        _services = new(node, time, options, [], new(node, _security, options, time, NullLogger.Instance))
        {
            Budget = null!,
            RequestIds = null!,
            Registry = null!,
            Stores = null!,
            Mirrors = null!,
            Hanging = new(node, node.Environment.Time),
            Balancer = null!,
        };
        _sources =
        [
            new GroupMetrics(_services), new PartitionMetrics(node, _services.Effective), new ExporterMetrics(node),
            new HealthMetrics(_services),
        ];
    }

    public string[] Scrape()
    {
        Task refresh = Task.CompletedTask;
        _cluster.Run(() => refresh = Task.WhenAll(_sources.Select(source => source.RefreshAsync().AsTask())));
        _cluster.AdvanceUntil(() => refresh.IsCompleted);
        Assert.Null(refresh.Exception);
        return Print();
    }

    /// <summary>Returns the lines of a scrape whose refresh has not ended in time.</summary>
    public string[] Print()
    {
        ArrayBufferWriter<byte> output = new();
        PrometheusText text = new(output);
        Array.ForEach(_sources, source => source.Write(text));
        return Encoding.UTF8.GetString(output.WrittenSpan).Split('\n');
    }

    public void Dispose()
    {
        _services.Dispose();
        _security.Dispose();
    }
}
