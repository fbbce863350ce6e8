namespace KRaftSharp.Log.Conditions;

/// <summary>A lasting failure, as the log output, the health and the metrics show it. Nodes exchange it as JSON.
/// </summary>
/// <param name="Cause">The last failure, as a sentence.</param>
/// <param name="Remedy">The sentences that tell an operator what to do.</param>
/// <param name="SinceMs">The time of the first failure.</param>
/// <param name="Count">The number of this node's subjects with this kind of failure.</param>
/// <param name="ExplainedBy">See <see cref="ConditionKind.ExplainedBy"/>.</param>
public sealed record Condition(
    string Code, string Title, string Subject, string Cause, string Remedy, long SinceMs, int Count,
    IReadOnlyList<string> ExplainedBy)
{
    /// <inheritdoc cref="ConditionKind.IsRed"/>
    public bool IsRed { get; init; }
}
