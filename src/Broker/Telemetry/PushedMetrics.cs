using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Telemetry;

/// <summary>Stores each client's latest values for the metrics endpoint. Gauges are replaced and deltas are
/// summed.</summary>
/// <remarks>Thread-safe. A client expires after three push intervals. New series beyond <see cref="MaxSeries"/> or
/// <see cref="MaxBytes"/> are dropped.</remarks>
internal sealed class PushedMetrics : ITelemetryReceiver
{
    public const int MaxSeries = 50_000;

    private const int MaxDecompressedBytes = 16 * 1024 * 1024;
    private const int IntervalsToExpiry = 3;
    private const int SeriesBytes = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<Uuid, ClientSeries> _clients = [];
    private int _seriesCount;
    private long _dropped;
    private long _bytes;

    public long MaxBytes { get; init; } = Math.Min(64 * 1024 * 1024, BytePool.HeapLimitBytes / 32);

    /// <summary>The number of data points dropped at the limits.</summary>
    public long DroppedCount => Interlocked.Read(ref _dropped);

    public bool TryReceive(in TelemetryPush push)
    {
        List<ClientPoint> points = [];
        using PooledBytes plain = new();
        if (PayloadCodecs.TryDecompress(push.Codec, push.Payload.Span, plain, MaxDecompressedBytes)
                != DecompressionResult.Complete
            || !OtlpMetrics.TryRead(plain.WrittenSpan, points))
        {
            return false;
        }

        lock (_lock)
        {
            RemoveExpired(push.NowMs);
            if (!_clients.TryGetValue(push.Client.InstanceId, out ClientSeries? series))
            {
                series = new ClientSeries(push.Client);
                if (!TryCharge(series, push.Client.Bytes))
                {
                    Interlocked.Add(ref _dropped, points.Count);
                    return true;
                }

                _clients[push.Client.InstanceId] = series;
            }

            series.ExpiresAtMs = push.NowMs + ((long)IntervalsToExpiry * push.PushIntervalMs);
            foreach (ClientPoint point in points)
            {
                Take(series, point);
            }
        }

        return true;
    }

    /// <summary>Visits every series of the unexpired clients.</summary>
    /// <param name="each">Receives the client, the metric name, alternating label names and values, and the
    /// value.</param>
    public void Visit(long nowMs, Action<ClientAttributes, string, IReadOnlyList<string>, double> each)
    {
        lock (_lock)
        {
            RemoveExpired(nowMs);
            foreach (ClientSeries series in _clients.Values)
            {
                foreach (ClientPoint point in series.Points.Values)
                {
                    each(series.Client, point.Name, point.Labels, point.Value);
                }
            }
        }
    }

    private void Take(ClientSeries series, in ClientPoint point)
    {
        string key = KeyOf(point);
        if (series.Points.TryGetValue(key, out ClientPoint before))
        {
            series.Points[key] = point.IsDelta ? point with { Value = before.Value + point.Value } : point;
        }
        else if (_seriesCount < MaxSeries && TryCharge(series, SeriesBytes + (2 * sizeof(char) * key.Length)))
        {
            series.Points[key] = point;
            _seriesCount++;
        }
        else
        {
            Interlocked.Increment(ref _dropped);
        }
    }

    private bool TryCharge(ClientSeries series, int bytes)
    {
        if (_bytes + bytes > MaxBytes)
        {
            return false;
        }

        _bytes += bytes;
        series.Bytes += bytes;
        return true;
    }

    private void RemoveExpired(long nowMs)
    {
        foreach ((Uuid id, ClientSeries series) in _clients)
        {
            if (series.ExpiresAtMs <= nowMs)
            {
                _seriesCount -= series.Points.Count;
                _bytes -= series.Bytes;
                _clients.Remove(id); // Dictionary allows removal during enumeration.
            }
        }
    }

    private static string KeyOf(in ClientPoint point)
    {
        StringBuilder key = new(point.Name);
        foreach (string part in point.Labels)
        {
            key.Append('\0').Append(part);
        }

        return key.ToString();
    }

    private sealed class ClientSeries(ClientAttributes client)
    {
        public ClientAttributes Client => client;

        public long ExpiresAtMs { get; set; }

        public long Bytes { get; set; }

        public Dictionary<string, ClientPoint> Points { get; } = new(StringComparer.Ordinal);
    }
}
