using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>One run of the application's code by an execution strategy. Outside a strategy, both values are null.
/// </summary>
/// <param name="Cause">The error that has ended the previous attempt, or null in the first one.</param>
internal readonly record struct StrategyAttempt(ExecutionStrategy? Strategy, Exception? Cause)
{
    public static StrategyAttempt Current =>
        ExecutionStrategy.Current is { } strategy ? new(strategy, ErrorsOf(strategy).LastOrDefault()) : default;

    /// <summary>Returns true if this attempt runs the code of an earlier one again.</summary>
    public bool Repeats(StrategyAttempt earlier) =>
        Cause is not null && Strategy == earlier.Strategy && Cause != earlier.Cause;

    // EF Core has no interceptor for a retry, so this protected property is read.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> ErrorsOf(ExecutionStrategy strategy);
}
