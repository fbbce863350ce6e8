namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The end of a transaction, or of a part of it, that may have undone the work of an event.</summary>
/// <param name="Cause">What has happened, in the words of a refusal.</param>
/// <param name="Attempt">The attempt of an execution strategy whose retry does that work again, if there is one.
/// </param>
internal sealed record Rollback(string Cause, StrategyAttempt Attempt = default)
{
    /// <summary>The moment from which the work is undone, on the clock of <see cref="TrackedEvents"/>.</summary>
    public long Since { get; init; }

    /// <summary>True if the next save would not repeat all of that work.</summary>
    public bool HasUntrackedWrites { get; init; }
}
