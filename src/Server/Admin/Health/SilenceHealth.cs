using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for nodes whose state is unknown. Their disks may be full or damaged.</summary>
internal static class SilenceHealth
{
    public static IEnumerable<HealthReason> Reasons(IEnumerable<int> silent) =>
        silent.Select(id => HealthCodes.UnknownState.Finding(
            $"Node {id} runs, but did not report its disks and logs. {HealthCodes.UnknownState.Remedy.TrimEnd('.')}",
            [$"{id}"]));
}
