using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for nodes that run, but have not sent their sample of disks and logs when they were asked.
/// Their disks may be full or damaged, so the health must not be Green.</summary>
internal static class SilenceHealth
{
    public static IEnumerable<HealthReason> Reasons(IEnumerable<int> silent) =>
        silent.Select(id => HealthCodes.UnknownState.Finding(
            $"Node {id} runs, but did not report its disks and logs. {HealthCodes.UnknownState.Remedy.TrimEnd('.')}",
            [$"{id}"]));
}
