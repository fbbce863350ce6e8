using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Serves <c>/metrics</c> in the Prometheus text format, with the names that Kafka dashboards
/// expect.</summary>
internal sealed class MetricsRoutes(IReadOnlyList<IMetricsSource> sources)
{
    private const string TextFormat = "text/plain; version=0.0.4; charset=utf-8";

    // Monitoring must work under any load, so one scrape each of two callers is exempt from the limits for memory.
    private readonly FairLimit _exempt = new(2, "scrapes");

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/metrics", Right.DescribeCluster, "This node's metrics in the Prometheus text format.", WriteAsync)
        { Media = TextFormat },
    ];

    private async ValueTask<AdminResponse> WriteAsync(AdminCall call)
    {
        using IDisposable scope = AdminCaller.AsNode(); // the sources cache their values for all callers
        foreach (IMetricsSource source in sources)
        {
            await source.RefreshAsync();
        }

        return await call.Budget.RunAsync(() => Print(call));
    }

    private AdminResponse Print(AdminCall call)
    {
        IDisposable? exemption = _exempt.TryTake(call.Budget.Key.Owner);
        if (exemption is not null)
        {
            call.Http.Response.RegisterForDispose(exemption);
        }

        ResponseBuffer output = call.NewOutput(isExempt: exemption is not null);
        PrometheusText text = new(output);
        MetricsSink sink = call.Caller.User is null ? text : new VisibleSamples(text, call.Caller);
        foreach (IMetricsSource source in sources)
        {
            source.Write(sink);
        }

        call.Http.Response.ContentType = TextFormat;
        return AdminResponse.Ok(output);
    }

    /// <summary>Omits the samples of the topics, groups and quotas that a user may not describe.</summary>
    private sealed class VisibleSamples(MetricsSink target, AdminCaller caller) : MetricsSink
    {
        private readonly Dictionary<(string Label, string Value), bool> _decisions = [];

        public override void Metric(string name, string type, string help, params string[] labels) =>
            target.Metric(name, type, help, labels);

        public override void Sample(string name, double value, params ReadOnlySpan<string> labels)
        {
            for (int i = 0; i + 1 < labels.Length; i += 2)
            {
                if (!IsVisible((labels[i], labels[i + 1])))
                {
                    return;
                }
            }

            target.Sample(name, value, labels);
        }

        private bool IsVisible((string Label, string Value) key) => _decisions.TryGetValue(key, out bool known)
            ? known
            : _decisions[key] = key.Label switch
            {
                "topic" => caller.MayDescribeTopic(key.Value),
                "consumergroup" => caller.MayDescribeGroup(key.Value),
                "user" => caller.Allows(AclOperation.DescribeConfigs),
                _ => true,
            };
    }
}
