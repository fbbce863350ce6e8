using System.Diagnostics.Metrics;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Server.Admin.Http;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Sends everything that /metrics has to an OTLP collector, as instruments of a <see cref="Meter"/> named
/// KRaftSharp.</summary>
/// <remarks>The SDK gives an instrument a fixed number of series and merges the rest. This class runs the export loop
/// itself, so that it can refresh the sources and grow those limits before each export.</remarks>
internal sealed class OtlpExport : IAsyncDisposable
{
    private const string Name = "KRaftSharp";
    private const int MinSeriesLimit = 2000;
    private static readonly TimeSpan MaxSnapshotAge = TimeSpan.FromMilliseconds(500);

    private readonly IReadOnlyList<IMetricsSource> _sources;
    private readonly Uri _endpoint;
    private readonly int _nodeId;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Meter _meter = new(Name);
    private readonly Dictionary<string, (int Limit, HashSet<int> Seen)> _series = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private readonly PeriodicTimer _timer;
    private readonly Task _loop;
    private MeterProvider _provider;
    private MetricsSnapshot _snapshot = new();
    private long _takenAt;
    private volatile bool _isExporting;

    /// <param name="endpoint">The collector: gRPC without a path, HTTP with one.</param>
    public OtlpExport(
        IReadOnlyList<IMetricsSource> sources, Uri endpoint, int nodeId, TimeProvider time, ILogger logger)
    {
        (_sources, _endpoint, _nodeId, _time, _logger) = (sources, endpoint, nodeId, time, logger);
        _timer = new PeriodicTimer(TimeSpan.FromMinutes(1), time);
        _provider = CreateProvider();
        Prepare();
        _loop = RunAsync();
    }

    /// <summary>Exports a last time and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _loop;
        Prepare();
        _provider.Dispose();
        _meter.Dispose();
    }

    /// <summary>Exports once and returns true if the collector accepted it. Calls must not overlap.</summary>
    internal async Task<bool> ExportAsync()
    {
        foreach (IMetricsSource source in _sources)
        {
            await source.RefreshAsync();
        }

        // The SDK blocks while it sends.
        return await Task.Factory.StartNew(
            Export, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private bool Export()
    {
        _isExporting = true;
        try
        {
            Prepare();
            return _provider.ForceFlush();
        }
        finally
        {
            _isExporting = false;
        }
    }

    private async Task RunAsync()
    {
        bool wasAccepted = true;
        while (await _timer.WaitForNextTickAsync())
        {
            Task<bool> export = ExportAsync();
            await ((Task)export).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool isAccepted = export.IsCompletedSuccessfully && await export;
            if (wasAccepted && !isAccepted)
            {
                AdminLogMessages.ExportFailed(_logger, _endpoint.Authority, export.Exception);
            }

            wasAccepted = isAccepted;
        }
    }

    /// <summary>Takes a snapshot and makes sure that the SDK has an instrument and room for each of its series.
    /// </summary>
    private void Prepare()
    {
        MetricsSnapshot snapshot = Collect();
        bool isOutgrown = false;
        foreach ((string name, MetricsSnapshot.Family family) in snapshot.Families)
        {
            if (_series.TryGetValue(name, out (int Limit, HashSet<int> Seen) series))
            {
                // A series that has disappeared still occupies its slot. The margin covers hash collisions.
                series.Seen.UnionWith(family.SeriesHashes);
                isOutgrown |= series.Seen.Count > series.Limit * 0.9;
                continue;
            }

            ResetLimit(name, family);
            _ = family.IsCounter
                ? (Instrument)_meter.CreateObservableCounter(name, () => SamplesOf(name), description: family.Help)
                : _meter.CreateObservableGauge(name, () => SamplesOf(name), description: family.Help);
        }

        if (isOutgrown)
        {
            Publish(new MetricsSnapshot()); // Disposing exports, and the old limits must not see the new series.
            _provider.Dispose();
            foreach ((string name, MetricsSnapshot.Family family) in snapshot.Families)
            {
                ResetLimit(name, family);
            }

            _provider = CreateProvider();
        }

        Publish(snapshot);
    }

    private void ResetLimit(string name, MetricsSnapshot.Family family) =>
        _series[name] = (Math.Max(MinSeriesLimit, 2 * family.Samples.Count), [.. family.SeriesHashes]);

    private MeterProvider CreateProvider() => Sdk.CreateMeterProviderBuilder()
        .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService("kraftsharp", serviceInstanceId: $"{_nodeId}"))
        .AddMeter(Name)
        .AddView(instrument => instrument.Meter == _meter
            ? new MetricStreamConfiguration { CardinalityLimit = _series[instrument.Name].Limit }
            : MetricStreamConfiguration.Drop) // Another node in this process.
        .AddOtlpExporter(Configure)
        .Build();

    private void Configure(OtlpExporterOptions exporter, MetricReaderOptions reader)
    {
        exporter.Endpoint = _endpoint;
        exporter.Protocol =
            _endpoint.AbsolutePath.Length > 1 ? OtlpExportProtocol.HttpProtobuf : OtlpExportProtocol.Grpc;

        if (!TunnelProxy.Allows(_endpoint))
        {
            exporter.HttpClientFactory = () => new HttpClient(
                new SocketsHttpHandler { UseProxy = false, ConnectCallback = Dialer.DialHttpAsync })
            {
                Timeout = TimeSpan.FromMilliseconds(exporter.TimeoutMilliseconds),
            };
        }

        PeriodicExportingMetricReaderOptions periodic = reader.PeriodicExportingMetricReaderOptions;
        if (periodic.ExportIntervalMilliseconds is > 0 and int intervalMs && _loop is null)
        {
            _timer.Period = TimeSpan.FromMilliseconds(intervalMs); // OTEL_METRIC_EXPORT_INTERVAL
        }

        periodic.ExportIntervalMilliseconds = Timeout.Infinite;
    }

    private List<Measurement<double>> SamplesOf(string name)
    {
        lock (_lock)
        {
            // Other listeners, such as dotnet-counters, observe between exports.
            if (!_isExporting && _time.GetElapsedTime(_takenAt) > MaxSnapshotAge)
            {
                Publish(Collect());
            }

            return _snapshot.Families.GetValueOrDefault(name)?.Samples ?? [];
        }
    }

    private void Publish(MetricsSnapshot snapshot)
    {
        lock (_lock)
        {
            (_snapshot, _takenAt) = (snapshot, _time.GetTimestamp());
        }
    }

    private MetricsSnapshot Collect()
    {
        MetricsSnapshot snapshot = new();
        foreach (IMetricsSource source in _sources)
        {
            source.Write(snapshot);
        }

        return snapshot;
    }
}
