namespace KRaftSharp.Log.Conditions;

/// <summary>One failed attempt. A value that it leaves null is that of the <see cref="ConditionKind"/>.</summary>
/// <param name="Text">A statement that names the subject, the work and the reason.</param>
public sealed record ConditionCause(string Text)
{
    /// <inheritdoc cref="Condition.Remedy"/>
    public string? Remedy { get; init; }

    /// <inheritdoc cref="ConditionKind.PatienceMs"/>
    public long? PatienceMs { get; init; }

    /// <inheritdoc cref="ConditionKind.ExplainedBy"/>
    public IReadOnlyList<ConditionKind>? ExplainedBy { get; init; }

    /// <summary>Returns true once the subject is gone, which ends the condition. Runs on any thread, and must not
    /// take a lock.</summary>
    public Func<bool>? IsGone { get; init; }

    /// <summary>True for damaged data or a wrong value, which is logged as an error instead of a warning. The simulator
    /// fails on an error of a node whose disk is intact.</summary>
    public bool IsError { get => field || Error is not null; init; }

    /// <summary>An unexpected exception, whose stack belongs into the log output.</summary>
    public Exception? Error { get; init; }
}
