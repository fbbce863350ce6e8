using System.Diagnostics.Metrics;
using KRaftSharp.Client.Diagnostics;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Measures the unsent rows for the metrics and the health check. Every instance does it, so that a backlog
/// also shows if the relay's instance hangs.</summary>
internal sealed class BacklogWatch(ContextSource contexts)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public const double LateSeconds = 60;

    private ObservableGauge<long>? _size;
    private volatile Sample _sample = new(0, null, null);

    public string? Problem => _sample switch
    {
        { Refused: { } row } => $"Kafka refuses row {row.Id} for topic {row.Topic}: {row.Error}",
        { Oldest: { } row } when AgeSeconds > LateSeconds =>
            $"row {row.Id} for topic {row.Topic} is unsent after {AgeSeconds:F0} s",
        _ => null,
    };

    private double AgeSeconds => _sample.Oldest is { } row ? Math.Max(0, contexts.NowMs - row.TimestampMs) / 1e3 : 0;

    /// <summary>Creates the gauges, which end when the result is disposed.</summary>
    public IDisposable PublishMetrics()
    {
        KeyValuePair<string, object?>[] tags = contexts.Tenant is null
            ? [new("context", contexts.Type.Name)]
            : [new("context", contexts.Type.Name), new("tenant", contexts.Tenant)];
        Meter meter = new(KafkaTracing.Name);
        _size = meter.CreateObservableGauge(
            "kafka.outbox.backlog", () => new Measurement<long>(_sample.Rows, tags), "{record}",
            "Rows of an outbox that are not sent");
        meter.CreateObservableGauge(
            "kafka.outbox.age", () => new Measurement<double>(AgeSeconds, tags), "s",
            "Age of the oldest row of an outbox");
        return meter;
    }

    public async Task MeasureAsync(CancellationToken cancellation) =>
        _sample = await contexts.PollAsync(db => SampleAsync(db, cancellation), cancellation);

    private async Task<Sample> SampleAsync(DbContext db, CancellationToken cancellation)
    {
        IQueryable<KafkaOutboxRow> rows = OutboxTable.RowsOf(db);
        if (await FirstAsync(rows.OrderBy(row => row.Id), cancellation) is not { } oldest)
        {
            return new Sample(0, null, null);
        }

        // The order by BlockedKeyHash lets the database find a refused row through its index. Counting the rows reads
        // the whole table, so that is done only while something listens to the metric.
        Row? refused = await FirstAsync(
            rows.Where(row => row.BlockedKeyHash != null).OrderBy(row => row.BlockedKeyHash), cancellation);
        return new Sample(_size is { Enabled: true } ? await rows.LongCountAsync(cancellation) : 0, oldest, refused);
    }

    private static Task<Row?> FirstAsync(IQueryable<KafkaOutboxRow> rows, CancellationToken cancellation) =>
        rows.Select(row => new Row(row.Id, row.Topic, row.TimestampMs, row.Error)).FirstOrDefaultAsync(cancellation);

    private sealed record Row(long Id, string Topic, long TimestampMs, string? Error);

    private sealed record Sample(long Rows, Row? Oldest, Row? Refused);
}
