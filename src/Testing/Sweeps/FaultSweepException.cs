namespace KRaftSharp.Testing;

/// <summary>The failure of a scenario in a <see cref="FaultSweep"/>. The inner exception is the scenario's own.
/// </summary>
public sealed class FaultSweepException : Exception
{
    internal FaultSweepException(string message, string? name, Exception? failure)
        : base(message, failure) => Case = name;

    /// <summary>The name for <see cref="FaultSweepOptions.Only"/>. Null if no fault was the cause.</summary>
    public string? Case { get; }
}
