using System.Globalization;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The reason why a record is copied, which the headers of the copy tell. Only a queue worker sets more than
/// the error and the attempts.</summary>
/// <param name="Attempts">The number of its failed attempts.</param>
/// <param name="FailingSinceMs">The time of its first failure, in Unix milliseconds.</param>
internal sealed record FailureNote(Exception Error, int Attempts, long? FailingSinceMs = null)
{
    private const string FailingSinceHeader = "__dlq.errors.first.failure.timestamp";
    private const string LastCallHeader = "__dlq.errors.last.call.timestamp";
    private const string InPlaceHeader = "__dlq.errors.failures.in.place";
    private const string CrashesHeader = "__dlq.errors.crashes";
    private const string LeastDelayHeader = "__dlq.errors.least.delay.ms";

    /// <summary>The time at which <c>RetryFor</c> ends, in Unix milliseconds. The copy is due then at the latest.
    /// </summary>
    public long? LastCallMs { get; init; }

    /// <summary>The number of its failed calls that have used up no attempt, such as those during a pause.</summary>
    public int FailuresInPlace { get; init; }

    /// <summary>The number of its deliveries that have ended without a result, and are not among the attempts.
    /// </summary>
    public int Crashes { get; init; }

    public static long? ReadFailingSince(ConsumerRecord copy) => ReadNumber(copy, FailingSinceHeader);

    public static long? ReadLastCall(ConsumerRecord copy) => ReadNumber(copy, LastCallHeader);

    public static int ReadFailuresInPlace(ConsumerRecord copy) => ReadCount(copy, InPlaceHeader);

    public static int ReadCrashes(ConsumerRecord copy) => ReadCount(copy, CrashesHeader);

    public static TimeSpan ReadLeastDelay(ConsumerRecord copy) =>
        TimeSpan.FromMilliseconds(Math.Min(ReadNumber(copy, LeastDelayHeader) ?? 0, TimeSpan.MillisecondsPerDay));

    /// <summary>Returns the headers that not every copy has.</summary>
    public IEnumerable<(string Name, long Value)> OptionalHeaders()
    {
        if (RetryAfterException.DelayIn(Error) is { Ticks: > 0 } least)
        {
            yield return (LeastDelayHeader, (long)Math.Ceiling(least.TotalMilliseconds));
        }

        if (FailingSinceMs is { } since)
        {
            yield return (FailingSinceHeader, since);
        }

        if (LastCallMs is { } lastCall)
        {
            yield return (LastCallHeader, lastCall);
        }

        if (FailuresInPlace > 0)
        {
            yield return (InPlaceHeader, FailuresInPlace);
        }

        if (Crashes > 0)
        {
            yield return (CrashesHeader, Crashes);
        }
    }

    private static int ReadCount(ConsumerRecord copy, string header) =>
        (int)Math.Min(ReadNumber(copy, header) ?? 0, int.MaxValue / 8);

    private static long? ReadNumber(ConsumerRecord copy, string header) =>
        long.TryParse(DeadLetterHeaders.Read(copy, header), NumberStyles.None, CultureInfo.InvariantCulture, out long n)
            ? n
            : null;
}
