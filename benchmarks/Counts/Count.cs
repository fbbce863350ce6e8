namespace KRaftSharp.Benchmarks.Counts;

/// <summary>The amount that one part of a node has spent.</summary>
/// <param name="Measure">One of <see cref="Measures"/>.</param>
/// <param name="Part">The name of a function, of a system call, or of a woken thread.</param>
internal sealed record Count(string Measure, string Part, double Value)
{
    public const string Instructions = "instructions";
    public const string SystemCalls = "system calls";
    public const string WakeUps = "wake-ups";
    public const string Allocated = "bytes allocated";

    public static readonly string[] WithParts = [Instructions, SystemCalls, WakeUps];

    public static readonly string[] Measures = [.. WithParts, Allocated];

    public static Count operator *(Count count, double factor) => count with { Value = count.Value * factor };

    public static Count operator /(Count count, double divisor) => count with { Value = count.Value / divisor };
}
