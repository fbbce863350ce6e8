namespace KRaftSharp.Log.Conditions;

/// <summary>A health code. Work that fails raises it on the board, or a health check makes a finding from it.</summary>
/// <remarks>One cause should give one finding: a failing heartbeat is not shown beside no-controller. So a kind names
/// those that explain it; see docs/internals/conditions.md.</remarks>
/// <param name="code">The code of its finding in the health.</param>
/// <param name="meaning">Its description in the manual.</param>
/// <param name="remedy">The sentences that tell an operator what to do.</param>
public sealed class ConditionKind(string code, string meaning, string remedy)
{
    /// <summary>The default of <c>PatienceMs</c>. It is longer than an election, a broker's session, and the restart of
    /// a node.</summary>
    public const long FailoverMs = 30_000;

    /// <summary>A value of <c>PatienceMs</c> for a request that another node refuses. That passes by itself only while
    /// nodes start.</summary>
    public const long RefusalMs = 5000;

    /// <summary>A value of <see cref="LapseMs"/> for work that clients keep asking for.</summary>
    public const long DemandMs = 120_000;

    public string Code => code;

    public string Meaning => meaning;

    /// <summary>The message of a finding from the board.</summary>
    public string Title { get => field ?? meaning; init; }

    public string Remedy => remedy;

    /// <summary>True if a part of the cluster is unavailable. Otherwise the finding is Yellow.</summary>
    public bool IsRed { get; init; }

    /// <summary>The case in which a health check makes a Yellow finding Red, as a clause that follows "if".</summary>
    public string? RedIf { get; init; }

    /// <summary>True if only the readiness of a node or the check before a restart has this code.</summary>
    public bool IsOfCheck { get; init; }

    /// <summary>A failure counts once the work fails again this long after its first failure. Work that is not
    /// repeated needs 0.</summary>
    public long PatienceMs { get; init; } = FailoverMs;

    /// <summary>The time after its last failure at which a condition ends. Work that runs only on demand needs it,
    /// because no success may follow.</summary>
    public long LapseMs { get; init; } = long.MaxValue;

    /// <summary>The codes of findings that have the same cause. The health shows such a finding instead.</summary>
    public IReadOnlyList<ConditionKind> ExplainedBy { get; init; } = [];
}
