namespace KRaftSharp.Client.Hosting;

/// <summary>Fails a call of a worker's handler, and sets the least delay before the next call for its record, for
/// example from the <c>Retry-After</c> header of an HTTP response.</summary>
/// <remarks>It counts as an attempt. If the worker's own delay is longer, that delay applies.</remarks>
/// <param name="delay">The least delay. More than a day counts as a day.</param>
public sealed class RetryAfterException(TimeSpan delay, Exception? innerException = null)
    : Exception($"the handler has asked for a retry after {delay}. {innerException?.Message}".TrimEnd(), innerException)
{
    /// <summary>The least delay, from zero to one day.</summary>
    public TimeSpan Delay { get; } = new(Math.Clamp(delay.Ticks, 0, TimeSpan.TicksPerDay));

    /// <summary>Returns the longest delay that an exception or one inside it asks for; zero if none does.</summary>
    internal static TimeSpan DelayIn(Exception error) => error is RetryAfterException asked
        ? asked.Delay
        : Outages.Inside(error).Select(DelayIn).DefaultIfEmpty().Max();

    /// <summary>Returns a worker's own delay after an error, or the longer delay that the error asks for.</summary>
    internal static TimeSpan Extend(TimeSpan delay, Exception error) =>
        new(Math.Max(delay.Ticks, DelayIn(error).Ticks));
}
