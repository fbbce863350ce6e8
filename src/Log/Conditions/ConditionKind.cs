namespace KRaftSharp.Log.Conditions;

/// <summary>One kind of lasting failure. Declare it in a static field beside the work that can fail.</summary>
/// <param name="code">The code of its finding in the health.</param>
/// <param name="title">The message of that finding.</param>
/// <param name="remedy">The sentences that tell an operator what to do.</param>
public sealed class ConditionKind(string code, string title, string remedy)
{
    /// <summary>Longer than an election, a broker's session, and the restart of a node.</summary>
    public const long FailoverMs = 30_000;

    /// <summary>For a refusal, which passes by itself only while nodes start.</summary>
    public const long RefusalMs = 5000;

    /// <summary>A value of <see cref="LapseMs"/> for work that clients keep asking for.</summary>
    public const long DemandMs = 120_000;

    public string Code => code;

    public string Title => title;

    public string Remedy => remedy;

    /// <summary>True if a part of the cluster is unavailable. Otherwise the finding is Yellow.</summary>
    public bool IsRed { get; init; }

    /// <summary>A failure counts once the work fails again this long after its first failure. Work that is not
    /// repeated needs 0.</summary>
    public long PatienceMs { get; init; } = FailoverMs;

    /// <summary>The time after its last failure at which a condition ends. Work that runs only on demand needs it,
    /// because no success may follow.</summary>
    public long LapseMs { get; init; } = long.MaxValue;

    /// <summary>The codes of findings that have the same cause. The health shows such a finding instead.</summary>
    public IReadOnlyList<string> ExplainedBy { get; init; } = [];
}
