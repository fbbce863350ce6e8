namespace KRaftSharp.Client.Hosting;

/// <summary>The delays between the attempts of a job. Not thread-safe.</summary>
/// <remarks>The broker delivers only about 2,000 offsets beyond a job that waits. Stopping a partition for a minute is
/// worth it if that saves a job, but a queue with one bad job in a thousand would then handle only 2,000 jobs a minute.
/// So for ten minutes after a job is given up, a job with the same type of exception does not wait once it stops its
/// partition. Delays that the application has chosen are always kept.</remarks>
internal sealed class RetrySchedule(QueueWorkerOptions options)
{
    private static readonly TimeSpan ShorteningTime = TimeSpan.FromMinutes(10);

    private readonly Dictionary<Type, TimeSpan> _shortenedUntil = [];

    /// <summary>Returns the time for which a failed job waits. After its last attempt it waits briefly, too, because
    /// its failure can be the first of an outage.</summary>
    public TimeSpan DelayAfter(int attempt, int attempts) => options.RetryDelays.Count == 0
        ? TimeSpan.Zero
        : options.RetryDelays[attempt >= attempts ? 0 : Math.Min(attempt, options.RetryDelays.Count) - 1];

    /// <summary>Returns true if the delay of a job may end early.</summary>
    public bool IsShortened(Job job, TimeSpan now) =>
        _shortenedUntil.Count > 0 && now < _shortenedUntil.GetValueOrDefault(job.ErrorType);

    public void OnGivenUp(Job job, TimeSpan now)
    {
        if (options.HasDefaultDelays && !IsShortened(job, now))
        {
            _shortenedUntil[job.ErrorType] = now + ShorteningTime;
        }
    }
}
