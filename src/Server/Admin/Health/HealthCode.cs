using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>One kind of finding that a health check judges. A lasting failure of work has a ConditionKind instead.
/// </summary>
/// <param name="Status">The status of its findings, unless <see cref="RedIf"/> applies.</param>
internal sealed record HealthCode(string Code, HealthStatus Status, string Meaning, string Remedy)
{
    /// <summary>The case in which a Yellow finding is Red, as a clause that follows "if".</summary>
    public string? RedIf { get; init; }

    /// <summary>True if only the readiness of a node or the check before a restart has this code.</summary>
    public bool IsOfCheck { get; init; }

    /// <param name="isRed">True if <see cref="RedIf"/> applies.</param>
    public HealthReason Finding(string message, IReadOnlyList<string> examples, bool isRed = false) =>
        new(isRed ? HealthStatus.Red : Status, Code, message, examples);
}
