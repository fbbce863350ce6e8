using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.SchemaRegistry;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The use of the budget for HTTP requests, and the memory of the schema registry.</summary>
internal sealed class HttpMetrics(HttpBudget budget, LocalRegistry registry) : IMetricsSource
{
    public void Write(MetricsSink sink)
    {
        sink.Gauge("kraftsharp_http_memory_bytes", "Memory that HTTP requests hold.",
            budget.Memory.Used + budget.Reserve.Used);
        sink.Gauge("kraftsharp_http_memory_limit_bytes", "The limit for all callers; one gets at most half.",
            budget.Memory.Capacity);
        sink.Gauge("kraftsharp_http_waiting_requests", "HTTP requests that wait for a turn or run in one.",
            budget.ShortTurns.Count + budget.LongTurns.Count);
        MetricFamily rejected = sink.Begin(
            "kraftsharp_http_rejected_requests_total", "counter", "HTTP requests that exceeded the budget.", "limit");
        foreach (BudgetLimit limit in Enum.GetValues<BudgetLimit>())
        {
            rejected.Add(budget.RejectionsBy(limit), limit.ToString().ToLowerInvariant());
        }

        sink.Gauge("kraftsharp_registry_stored_bytes", "Memory of the schemas that this node has loaded.",
            registry.Api.StoredBytes);
        sink.Gauge("kraftsharp_registry_stored_limit_bytes", "The size at which the registry rejects new schemas.",
            budget.Registry.MaxStoredBytes);
        sink.Gauge("kraftsharp_registry_cached_bytes", "Memory of parsed schemas for searches and writes.",
            registry.Api.CachedBytes);
    }
}
