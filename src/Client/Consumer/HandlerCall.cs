namespace KRaftSharp.Client.Consumer;

/// <summary>The facts about a handler's present call for a record.</summary>
public sealed class HandlerCall
{
    /// <summary>A first attempt without a deadline.</summary>
    internal static HandlerCall First { get; } = new();

    /// <summary>The number of the attempt, as <c>OnErrorAsync</c> gets it if this call fails. The first is 1.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>The time at which the worker cancels the call; null if it has no <c>HandlerTimeout</c>.</summary>
    public DateTimeOffset? Deadline { get; init; }
}
