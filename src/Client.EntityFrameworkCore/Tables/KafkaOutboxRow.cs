namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>An event that is saved and not yet sent: a row of the table <c>KafkaOutbox</c>.</summary>
/// <remarks>The entities are public and not sealed, because EF Core's proxies demand that of a whole model.</remarks>
public class KafkaOutboxRow
{
    /// <summary>The number of the row. The relay sends the rows of a key in this order.</summary>
    public long Id { get; set; }

    /// <summary>The id that the record carries in its header <c>outbox-id</c>, also if it is sent twice.</summary>
    public Guid EventId { get; set; }

    public string Topic { get; set; } = "";

    public byte[]? Key { get; set; }

    public byte[]? Value { get; set; }

    /// <summary>The headers, with the trace, as a JSON array of names and Base64 values. Null without any.</summary>
    public string? Headers { get; set; }

    /// <summary>The time at which the event was added, in Unix milliseconds.</summary>
    public long TimestampMs { get; set; }

    /// <summary>A hash of the topic and the key. An event without a key has a hash of its own.</summary>
    public long KeyHash { get; set; }

    /// <summary>The <see cref="KeyHash"/> if Kafka has refused this row. Later rows with that hash wait.</summary>
    public long? BlockedKeyHash { get; set; }

    /// <summary>The time from which a refused row is tried again, in Unix milliseconds. A negative value
    /// stands for the row's partition, which took no writes when the relay came to the row.</summary>
    public long RetryAtMs { get; set; }

    /// <summary>The reason why Kafka has refused this row, or null.</summary>
    public string? Error { get; set; }
}
