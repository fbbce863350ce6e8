using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for nodes whose state is unknown. Their disks may be full or damaged.</summary>
internal static class SilenceHealth
{
    public static IEnumerable<HealthReason> Reasons(IEnumerable<int> silent) => silent.Select(id => new HealthReason(
        HealthStatus.Yellow, "unknown-state",
        $"Node {id} runs, but did not report its disks and logs. Check its load, its listeners, and the nodes' rights",
        [$"{id}"]));
}
