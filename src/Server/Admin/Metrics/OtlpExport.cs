using System.Diagnostics.Metrics;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Connections;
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
    // A collector takes 4 MiB over gRPC, and many HTTP proxies take 1 MiB. They drop a larger request.
    private const int MaxRequestBytes = 1_000_000;

    private const string Name = "KRaftSharp";
    private const int MinSeriesLimit = 2000;
    private static readonly TimeSpan MaxSnapshotAge = TimeSpan.FromMilliseconds(500);

    private static readonly ConditionKind Failing = new(
        "otlp-export-failing", "The metrics of a node do not reach their collector",
        "Check the collector, and kraftsharp.otlp.endpoint.");

    private readonly IReadOnlyList<IMetricsSource> _sources;
    private readonly Uri _endpoint;
    private readonly (string ClusterId, int Id) _node;
    private readonly TimeProvider _time;
    private readonly ConditionBoard _conditions;
    private readonly Meter _meter = new(Name);
    private readonly Dictionary<string, (int Limit, HashSet<int> Seen)> _series = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private readonly PeriodicTimer _timer;
    private readonly Task _loop;
    private MeterProvider _provider;
    private MetricsSnapshot _snapshot = new();
    private long _takenAt;
    private bool _sendsDeltas;
    private volatile string? _lastFailure;
    private volatile bool _isExporting;
    private volatile bool _isStopping;

    /// <param name="endpoint">The collector: gRPC without a path, HTTP with one.</param>
    public OtlpExport(
        IReadOnlyList<IMetricsSource> sources, Uri endpoint, (string ClusterId, int Id) node, TimeProvider time,
        ConditionBoard conditions)
    {
        (_sources, _endpoint, _node, _time, _conditions) = (sources, endpoint, node, time, conditions);
        _timer = new PeriodicTimer(TimeSpan.FromMinutes(1), time);
        _provider = CreateProvider();
        Publish(Prepare());
        _loop = RunAsync();
    }

    /// <summary>Exports a last time and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        _timer.Dispose();
        await _loop;
        Export();
        _isExporting = true;
        DisposeProvider();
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
            // The SDK sends all that it observes in one request, so it is shown one part of the snapshot at a time. To
            // export deltas, it needs the last value of each counter, and it forgets that of a counter which is absent.
            // So in that mode every part repeats all counters.
            bool isAccepted = true;
            foreach (MetricsSnapshot part in Prepare().Split(MaxRequestBytes, repeatsCounters: _sendsDeltas))
            {
                Publish(part);
                isAccepted &= _provider.ForceFlush();
                if (!isAccepted && _isStopping)
                {
                    break;
                }
            }

            return isAccepted;
        }
        finally
        {
            _isExporting = false;
        }
    }

    private async Task RunAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            _lastFailure = null;
            Task<bool> export = ExportAsync();
            await ((Task)export).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool isAccepted = export.IsCompletedSuccessfully && await export;
            _conditions.Report(Failing, _endpoint.Authority, isAccepted
                ? null
                : new($"The OTLP export to {_endpoint.Authority} has failed: {_lastFailure ?? "it was not accepted"}")
                {
                    Error = export.Exception,
                });
        }
    }

    /// <summary>Takes a snapshot and makes sure that the SDK has an instrument and room for each of its series.
    /// </summary>
    private MetricsSnapshot Prepare()
    {
        MetricsSnapshot snapshot = Collect();
        bool isOutgrown = false;
        foreach ((string name, MetricsSnapshot.Family family) in snapshot.Families)
        {
            if (_series.TryGetValue(name, out (int Limit, HashSet<int> Seen) series))
            {
                // A series that has disappeared still counts towards the SDK's limit. Series are counted here by their
                // hashes, so the margin of 10 % allows for collisions.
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
            DisposeProvider();
            foreach ((string name, MetricsSnapshot.Family family) in snapshot.Families)
            {
                ResetLimit(name, family);
            }

            _provider = CreateProvider();
        }

        return snapshot;
    }

    // The provider exports once more when it is disposed. Publish an empty snapshot first, so that this export neither
    // repeats the last part nor puts new series under the old limits.
    private void DisposeProvider()
    {
        Publish(new MetricsSnapshot());
        _provider.Dispose();
    }

    private void ResetLimit(string name, MetricsSnapshot.Family family) =>
        _series[name] = (Math.Max(MinSeriesLimit, 2 * family.Samples.Count), [.. family.SeriesHashes]);

    private MeterProvider CreateProvider() => Sdk.CreateMeterProviderBuilder()
        .SetResourceBuilder(NewResource())
        .AddMeter(Name)
        .AddView(instrument => instrument.Meter == _meter
            ? new MetricStreamConfiguration { CardinalityLimit = _series[instrument.Name].Limit }
            : MetricStreamConfiguration.Drop) // Another node in this process.
        .AddOtlpExporter(Configure)
        .Build();

    // Prometheus tells senders apart only by service and instance, so the instance includes the cluster.
    private ResourceBuilder NewResource() => ResourceBuilder.CreateEmpty()
        .AddService("kraftsharp", serviceInstanceId: $"{_node.ClusterId}-{_node.Id}")
        .AddAttributes([new("kafka.cluster.id", _node.ClusterId), new("kafka.node.id", (long)_node.Id)])
        .AddTelemetrySdk()
        .AddEnvironmentVariableDetector(); // OTEL_RESOURCE_ATTRIBUTES and OTEL_SERVICE_NAME override the others.

    private void Configure(OtlpExporterOptions exporter, MetricReaderOptions reader)
    {
        exporter.Endpoint = _endpoint;
        exporter.Protocol =
            _endpoint.AbsolutePath.Length > 1 ? OtlpExportProtocol.HttpProtobuf : OtlpExportProtocol.Grpc;

        Func<HttpClient> connect = TunnelProxy.Allows(_endpoint)
            ? exporter.HttpClientFactory
            : () => new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = Dialer.DialHttpAsync });
        exporter.HttpClientFactory = () => new HttpClient(new ExportWitness(connect(), cause => _lastFailure = cause))
        {
            Timeout = TimeSpan.FromMilliseconds(exporter.TimeoutMilliseconds),
        };

        _sendsDeltas = reader.TemporalityPreference != MetricReaderTemporalityPreference.Cumulative;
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
            // Other listeners of the meter, such as dotnet-counters, read between exports, and need a fresh snapshot.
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
