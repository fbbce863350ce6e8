namespace KRaftSharp.Client.Hosting;

/// <summary>The rules for the options that workers and queue workers have in common.</summary>
internal static class WorkerRules
{
    public static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan OutageGracePeriod = TimeSpan.FromSeconds(30);
    public static readonly IReadOnlyList<TimeSpan> RetryDelays =
        [TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10)];

    private static readonly TimeSpan MaxDelay = TimeSpan.FromDays(24);

    /// <summary>Returns the rule that a <c>HandlerTimeout</c> breaks, or null.</summary>
    public static string? FindError(TimeSpan? handlerTimeout) =>
        handlerTimeout <= TimeSpan.Zero || handlerTimeout > MaxDelay
            ? "HandlerTimeout must be above zero and at most 24 days. Write a duration as hh:mm:ss"
            : null;

    /// <summary>Returns the first rule that the options break, or null.</summary>
    /// <param name="delays">The retry delays and the drain timeout.</param>
    public static string? FindError(
        IReadOnlyList<string>? topics, int concurrency, IEnumerable<TimeSpan> delays, TimeSpan grace) => topics switch
        {
            null or [] => "Topics must name at least one topic",
            _ when topics.Any(string.IsNullOrWhiteSpace) => "Topics must not have an empty name",
            _ when concurrency < 1 => "MaxConcurrency must be at least 1",
            _ when delays.Any(delay => delay < TimeSpan.Zero || delay > MaxDelay) =>
                "RetryDelays and DrainTimeout must be from zero to 24 days. In a .NET configuration, a plain number "
                + "means days: write a duration as hh:mm:ss",
            _ when grace < TimeSpan.Zero || grace > MaxDelay =>
                "OutageGracePeriod must be from zero to 24 days. Write a duration as hh:mm:ss",
            _ => null,
        };
}
