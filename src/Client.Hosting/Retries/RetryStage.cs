using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>A topic that a service consumes, and the topics to which its failed records move.</summary>
/// <param name="Delay">Null for a source topic.</param>
internal sealed record RetryStage(string Source, TimeSpan? Delay, string Next, string DeadLetters)
{
    // A timer of the system can fire early by one tick of its clock.
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(16);

    /// <summary>The stage of <see cref="Next"/>; null if that is the dead letter topic.</summary>
    public RetryStage? Following { get; init; }

    /// <summary>Returns the time until a record is due. A timestamp in the future cannot extend the delay.</summary>
    public TimeSpan RemainingDelay(ConsumerRecord record, TimeProvider time) =>
        Remaining(DelayOf(record), record, time);

    /// <summary>Returns the time until the least delay that a record's handler has asked for is over. Only that record
    /// may wait for it, because the records behind it can be due earlier.</summary>
    public TimeSpan RemainingLeastDelay(ConsumerRecord record, TimeProvider time) =>
        Delay is null ? TimeSpan.Zero : Remaining(FailureNote.ReadLeastDelay(record), record, time);

    /// <summary>Returns the time from a record's timestamp until it is due. It is shorter than the topic's delay for
    /// the last call of a queue's job, and zero for a job that a stop has interrupted before any failure.</summary>
    public TimeSpan DelayOf(ConsumerRecord record)
    {
        if (Delay is not { } delay || DeadLetterHeaders.Read(record, DeadLetterHeaders.DeliveryCount) == "0")
        {
            return TimeSpan.Zero;
        }

        return FailureNote.ReadLastCall(record) is { } lastCallMs
            ? TimeSpan.FromMilliseconds(Math.Clamp((double)lastCallMs - record.TimestampMs, 0, delay.TotalMilliseconds))
            : delay;
    }

    /// <summary>Returns the time for which a record had been due at a given time; zero if it was not due.</summary>
    public long OverdueMs(ConsumerRecord record, long atMs) =>
        Math.Max(atMs - Math.Max(record.TimestampMs, 0) - (long)DelayOf(record).TotalMilliseconds, 0);

    /// <summary>Returns a record of a retry topic with its original timestamp, as the handler should see it. The stored
    /// timestamp is the time at which its delay began.</summary>
    public ConsumerRecord WithOriginalTime(ConsumerRecord record) =>
        Delay is not null && DeadLetterHeaders.ReadTimestamp(record) is { } original
            ? record.WithTimestamp(original)
            : record;

    /// <summary>Returns the number of attempts that a record had before it came to this retry topic, from its header.
    /// It is 0 in a source topic.</summary>
    public int EarlierAttempts(ConsumerRecord record) =>
        int.TryParse(Inherited(record, DeadLetterHeaders.DeliveryCount), out int count)
            ? Math.Clamp(count, 0, int.MaxValue / 2)
            : 0;

    /// <summary>Returns a header that an earlier failure has added. Returns null in a source topic, where such a header
    /// comes from another application.</summary>
    public string? Inherited(ConsumerRecord record, string name) =>
        Delay is null ? null : DeadLetterHeaders.Read(record, name);

    private static TimeSpan Remaining(TimeSpan delay, ConsumerRecord record, TimeProvider time)
    {
        if (delay == TimeSpan.Zero)
        {
            return delay;
        }

        TimeSpan left = delay - TimeSpan.FromMilliseconds(
            Math.Clamp(time.GetUtcNow().ToUnixTimeMilliseconds() - record.TimestampMs, 0, int.MaxValue));
        return left > TimeSpan.Zero && time == TimeProvider.System ? left + TimerResolution : left;
    }
}
