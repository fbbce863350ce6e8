using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The list of all metric sources of a node.</summary>
internal static class NodeMetrics
{
    public static IReadOnlyList<IMetricsSource> Of(AdminServices services) =>
        services.Node.Config.GetList(OwnConfigs.MetricsAliases) is { Count: > 0 } sets
            ? [.. Sources(services).Select(source => new AliasedMetrics(source, sets))]
            : Sources(services);

    private static IMetricsSource[] Sources(AdminServices services) =>
    [
        new TopicMetrics(services.Node), new PartitionMetrics(services.Node, services.Effective),
        new ControllerMetrics(services.Node, services.Effective), new RequestMetrics(services.Node),
        new QuorumMetrics(services.Node), new RuntimeMetrics(),
        new TelemetryMetrics(services.Node, services.Time), new QuotaMetrics(services.Node, services.Time),
        new FlushMetrics(services.Node), new ConnectionMetrics(services.Listeners), new GroupMetrics(services),
        new InvariantMetrics(services.Node), new TieringMetrics(services.Node, services.Store),
        new MirrorMetrics(services.Node), new ScanMetrics(services.Node), new HealthMetrics(services),
        new ConditionMetrics(services.Node.Conditions, services.Logins.Security.Renewal),
        new BalanceMetrics(services.Node, services.Balancer),
        new ExporterMetrics(services.Node), new ElectionMetrics(services.Node, services.Time),
        new ActivityMetrics(services.Node, services.Time),
        new IdleMetrics(services.Time, IdleMetrics.NewProcessReader()),
        new HttpMetrics(services.Budget, services.Registry),
    ];
}
