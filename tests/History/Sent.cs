namespace KRaftSharp.History;

/// <summary>A record that a producer tried to write. Its value is unique in the history.</summary>
public sealed class Sent
{
    private readonly OperationHistory _history;

    internal Sent(OperationHistory history, string producer, PartitionId partition, string value)
    {
        _history = history;
        Producer = producer;
        Partition = partition;
        Value = value;
        At = history.Tick();
    }

    public string Producer { get; }

    public PartitionId Partition { get; }

    public string Value { get; }

    /// <summary>The key for compaction, or null.</summary>
    public string? Key { get; init; }

    public Guarantees Promised { get; init; } = Guarantees.All;

    /// <summary>Null for a record outside of transactions.</summary>
    public SentTransaction? Transaction { get; init; }

    public ObservedResult Result { get; private set; }

    /// <summary>The acknowledged offset, or null if unknown.</summary>
    public long? Offset { get; private set; }

    /// <summary>The logical time of the first attempt.</summary>
    internal long At { get; }

    public bool IsIdempotent => Promised.HasFlag(Guarantees.Idempotent);

    public bool IsDurable => Promised.HasFlag(Guarantees.Durable);

    /// <param name="offset">Null or negative if a retry was acknowledged without an offset.</param>
    public void Acknowledge(long? offset)
    {
        _history.Tick();
        Result = ObservedResult.Succeeded;
        Offset = offset >= 0 ? offset : null;
    }

    /// <summary>Records an error which proves that no attempt wrote the record.</summary>
    public void Refuse()
    {
        _history.Tick();
        Result = ObservedResult.Failed;
    }

    public override string ToString()
    {
        string transaction = Transaction is null ? "" : $" in {Transaction}";
        return $"{Value} of {Producer} to {Partition}{transaction}";
    }
}
