using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Balancing;

/// <summary>The facts that the balancer needs and that are not in the metadata: since when each broker has been fenced,
/// the sizes that brokers have reported, and the recent plans. Every node keeps them, so that each can show them, and a
/// new active controller can continue. Thread-safe.</summary>
internal sealed class BalanceBoard(Func<MetadataImage> image, TimeProvider time)
{
    private const int MaxPlans = 10;
    private const long MaxReportAgeMs = 3 * DirReporter.MaxPeriodMs;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, long> _changedAtMs = [];
    private readonly Dictionary<int, Report> _reports = [];
    private ClusterImage _noted = ClusterImage.Empty;

    public BalanceOptions Options =>
        BalanceOptions.Of(image().Configs.Written(ConfigResource.DefaultBroker).GetValueOrDefault);

    public RunRecord Record => RunRecord.Of(image().Configs.Written(ConfigResource.DefaultBroker).Keys);

    /// <summary>The plans that this node has seen since its start, the newest first.</summary>
    public IReadOnlyList<RunHead> Plans { get; private set; } = [];

    /// <summary>Returns the decision of the automatic mode.</summary>
    /// <remarks>The time for which a broker has been fenced counts from the last change of its registration that this
    /// node has seen. So a new active controller continues the count, and a broker that restarts begins it
    /// again.</remarks>
    public RunPermit Permit(ClusterState state)
    {
        (BalanceOptions options, ClusterImage cluster) = (Options, image().Cluster);
        lock (_lock)
        {
            // The image can have a change of a broker that has not been noted here yet. That change is then brand new.
            long nowMs = time.MonotonicMs();
            return AutoRules.Decide(state.Brokers, options, id =>
                _noted.Broker(id) == cluster.Broker(id) ? nowMs - _changedAtMs.GetValueOrDefault(id, nowMs) : 0);
        }
    }

    public void BrokersChanged(IEnumerable<int> ids, ClusterImage cluster)
    {
        lock (_lock)
        {
            _noted = cluster;
            foreach (int id in ids)
            {
                _changedAtMs[id] = time.MonotonicMs();
                _reports.Remove(id);
            }
        }
    }

    public void AddPlan(RunHead head) => Plans = [head, .. Plans.Take(MaxPlans - 1)];

    public void AddReport(int broker, BrokerDisks? disks)
    {
        lock (_lock)
        {
            _reports[broker] = new Report(disks, time.MonotonicMs());
        }
    }

    /// <summary>Returns the disks that a broker has reported recently, or null.</summary>
    public BrokerDisks? ReportOf(int broker)
    {
        lock (_lock)
        {
            return _reports.TryGetValue(broker, out Report? report) && time.MonotonicMs() - report.AtMs < MaxReportAgeMs
                ? report.Disks
                : null;
        }
    }

    private sealed record Report(BrokerDisks? Disks, long AtMs);
}
