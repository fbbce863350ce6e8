namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The traffic counters of one topic on this node. Thread-safe and lock-free.</summary>
public sealed class TopicTraffic(string topic)
{
    private long _bytesIn;
    private long _messagesIn;
    private long _bytesOut;
    private long _replicationBytesIn;
    private long _replicationBytesOut;
    private long _produces;
    private long _fetches;
    private long _failedProduces;
    private long _failedFetches;
    private long _schemaRefusals;
    private long _schemaMismatches;

    public string Topic => topic;

    /// <summary>Bytes appended by producers, as received.</summary>
    public long BytesIn => Interlocked.Read(ref _bytesIn);

    public long MessagesIn => Interlocked.Read(ref _messagesIn);

    /// <summary>Bytes sent to consumers.</summary>
    public long BytesOut => Interlocked.Read(ref _bytesOut);

    /// <summary>Bytes appended as a follower.</summary>
    public long ReplicationBytesIn => Interlocked.Read(ref _replicationBytesIn);

    /// <summary>Bytes sent to followers.</summary>
    public long ReplicationBytesOut => Interlocked.Read(ref _replicationBytesOut);

    /// <summary>Produce requests, counted once per partition.</summary>
    public long Produces => Interlocked.Read(ref _produces);

    /// <summary>Consumer fetches, counted once per partition.</summary>
    public long Fetches => Interlocked.Read(ref _fetches);

    public long FailedProduces => Interlocked.Read(ref _failedProduces);

    public long FailedFetches => Interlocked.Read(ref _failedFetches);

    /// <summary>Records that schema validation has refused.</summary>
    public long SchemaRefusals => Interlocked.Read(ref _schemaRefusals);

    /// <summary>Invalid records that schema validation has only reported.</summary>
    public long SchemaMismatches => Interlocked.Read(ref _schemaMismatches);

    internal void SchemaRefused(int records)
    {
        ProduceFailed();
        Interlocked.Add(ref _schemaRefusals, records);
    }

    internal void SchemaMismatched(int records) => Interlocked.Add(ref _schemaMismatches, records);

    internal void Produced(int bytes, long messages)
    {
        Interlocked.Increment(ref _produces);
        Interlocked.Add(ref _bytesIn, bytes);
        Interlocked.Add(ref _messagesIn, messages);
    }

    internal void ProduceFailed()
    {
        Interlocked.Increment(ref _produces);
        Interlocked.Increment(ref _failedProduces);
    }

    internal void Fetched(int bytes, bool isFollower)
    {
        if (isFollower)
        {
            Interlocked.Add(ref _replicationBytesOut, bytes);
            return;
        }

        Interlocked.Increment(ref _fetches);
        Interlocked.Add(ref _bytesOut, bytes);
    }

    /// <summary>Counts partitions for which a consumer has got no records.</summary>
    internal void FetchedNothing(int partitions) => Interlocked.Add(ref _fetches, partitions);

    internal void FetchFailed(bool isFollower)
    {
        if (!isFollower)
        {
            Interlocked.Increment(ref _fetches);
            Interlocked.Increment(ref _failedFetches);
        }
    }

    internal void Replicated(int bytes) => Interlocked.Add(ref _replicationBytesIn, bytes);
}
