namespace KRaftSharp.Chaos.Endurance.Judging;

/// <summary>Counts the records of one topic. Each partition has one writer, which numbers its records from 0 and
/// retries each until it is acknowledged. So a few counters stand for all records, however long the run is.</summary>
/// <param name="perSecond">The records per second of each partition.</param>
internal sealed class Ledger(string topic, int partitions, int perSecond, Findings findings)
{
    private const int LeadSeconds = 30;
    private readonly long[] _sent = new long[partitions];
    private readonly long[] _acknowledged = new long[partitions];
    private readonly List<Cursor> _cursors = [];

    public string Topic => topic;

    public int Partitions => partitions;

    public int PerSecond => perSecond;

    /// <summary>The records by which a writer may be ahead of its slowest reader. Retention keeps more than these, so
    /// it never excuses a record that a reader misses.</summary>
    public int Lead => perSecond * LeadSeconds;

    public IReadOnlyList<Cursor> Cursors => _cursors;

    public long Total => Enumerable.Range(0, partitions).Sum(Acknowledged);

    /// <summary>Adds a reader that must get every record. Call it before the writers start.</summary>
    public Cursor Follow(string reader, Delivery delivery)
    {
        _cursors.Add(new Cursor(reader, partitions, delivery, findings));
        return _cursors[^1];
    }

    /// <summary>Returns the distance from a reader to the writer, in the partition where it is largest.</summary>
    public double LagSeconds(Cursor cursor) =>
        (double)Enumerable.Range(0, partitions).Max(partition => Lag(cursor, partition)) / perSecond;

    public long Sent(int partition) => Volatile.Read(ref _sent[partition]);

    public long Acknowledged(int partition) => Volatile.Read(ref _acknowledged[partition]);

    /// <summary>Returns the number of the partition's next record, or null if a reader is too far behind.</summary>
    public long? TryNumber(int partition) =>
        Backlog(partition) < Lead ? Interlocked.Increment(ref _sent[partition]) - 1 : null;

    /// <summary>Counts a record of a topic without transactions, where its number must be its offset.</summary>
    public void Acknowledge(int partition, long number, long offset)
    {
        // A response to a retry has no offset if the broker only knows that it has the record already.
        if (offset >= 0 && offset != number)
        {
            string cause = offset < number ? "lost" : "doubled";
            findings.Add($"{topic}-{partition} has {cause} {Math.Abs(number - offset)} records, as new offsets show");
        }

        Commit(partition);
    }

    /// <summary>Counts a record of a committed transaction.</summary>
    public void Commit(int partition) => Interlocked.Increment(ref _acknowledged[partition]);

    private long Backlog(int partition) => _cursors.Select(cursor => Lag(cursor, partition)).DefaultIfEmpty().Max();

    private long Lag(Cursor cursor, int partition) => Sent(partition) - cursor.Next(partition);
}
