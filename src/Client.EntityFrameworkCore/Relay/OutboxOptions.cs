using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The options of an outbox's relay.</summary>
public sealed record OutboxOptions
{
    /// <summary>The id by which a relay fences the previous one. It must be the same in all instances, and differ
    /// between databases. Default: null, for <c>outbox-</c> and a random id that the database stores.</summary>
    public string? TransactionalId { get; init; }

    /// <summary>The time after which an instance takes over from a relay that has fallen silent. Default: 5 s.
    /// </summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The longest time until an idle relay looks for the rows of other instances. Default: 500 ms.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The time until a refused row is tried again. Default: 10 s.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The most rows in one transaction of Kafka. Default: 2,000.</summary>
    public int MaxBatchSize { get; init; } = 2000;

    /// <exception cref="KafkaConfigException">The options are invalid.</exception>
    internal void Validate()
    {
        TimeSpan[] times = [LeaseDuration, PollInterval, RetryInterval];
        if (MaxBatchSize < 1 || times.Any(time => time is { TotalMilliseconds: < 10 } or { TotalHours: > 1 }))
        {
            throw new KafkaConfigException("An outbox needs a MaxBatchSize of at least 1, and a LeaseDuration, a "
                + "PollInterval and a RetryInterval from 10 ms to one hour");
        }
    }
}
