namespace KRaftSharp.Testing;

/// <summary>The tried and the skipped faults of a <see cref="FaultSweep"/> that has passed.</summary>
public sealed class FaultSweepResult
{
    internal FaultSweepResult(IReadOnlyList<string> passed, IReadOnlyList<string> skipped) =>
        (Passed, Skipped) = (passed, skipped);

    /// <summary>The names of the cases whose fault has happened.</summary>
    public IReadOnlyList<string> Passed { get; }

    /// <summary>One sentence for each fault that could not be tried.</summary>
    public IReadOnlyList<string> Skipped { get; }

    public override string ToString() => string.Join(
        Environment.NewLine, [$"The scenario has passed with each of {Passed.Count} faults.", .. Skipped]);
}
