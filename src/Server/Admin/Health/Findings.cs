using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Creates the <see cref="HealthReason"/> that a health check reports (a finding), with the code and the
/// severity of its <see cref="ConditionKind"/>.</summary>
internal static class Findings
{
    /// <param name="isRed">True if <see cref="ConditionKind.RedIf"/> applies.</param>
    public static HealthReason Finding(
        this ConditionKind kind, string message, IReadOnlyList<string> examples, bool isRed = false) =>
        new(isRed || kind.IsRed ? HealthStatus.Red : HealthStatus.Yellow, kind.Code, message, examples);
}
