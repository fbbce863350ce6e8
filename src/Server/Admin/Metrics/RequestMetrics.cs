using System.Globalization;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Request counts and latencies by API and version.</summary>
internal sealed class RequestMetrics(KafkaNode node) : IMetricsSource
{
    private const string Prefix = "kafka_network_requestmetrics_";

    private static readonly string[] Labels = ["request", "version"];

    public void Write(MetricsSink sink)
    {
        List<RequestStats> stats = [.. node.RequestStats.Where(one => one.Total.Count > 0)];
        MetricFamily requests = sink.Begin(Prefix + "requests_total", "counter", "Completed requests.", Labels);
        foreach (RequestStats one in stats)
        {
            requests.Add(one.Total.Count, ValuesOf(one));
        }

        Summary(sink, stats, "totaltimems", "Milliseconds from request to response.", one => one.Total);
        Summary(sink, stats, "localtimems", "Milliseconds spent in the handler.", one => one.Local);
        Summary(sink, stats, "remotetimems", "Milliseconds that requests were parked.", one => one.Remote);
        Summary(sink, stats, "responsequeuetimems", "Milliseconds spent waiting for earlier responses.",
            one => one.ResponseQueue);
        Summary(sink, [.. stats.Where(one => one.Throttle.Count > 0)], "throttletimems",
            "The throttle time of throttled requests in milliseconds.", one => one.Throttle);
    }

    private static void Summary(
        MetricsSink sink, List<RequestStats> stats, string name, string help,
        Func<RequestStats, LatencyHistogram> of) =>
        sink.Summary(Prefix + name, help, stats.ConvertAll(one => (ValuesOf(one), of(one))), Labels);

    private static string[] ValuesOf(RequestStats one) =>
        [one.Key.ToString(), one.Version.ToString(CultureInfo.InvariantCulture)];
}
