namespace KRaftSharp.Broker.Coordination;

/// <summary>The values that uncommitted records have replaced, so that a list can show the committed state without
/// waiting for replication. Owned by the shard's strand.</summary>
/// <remarks>
/// <para>Operators need lists most while replicas are missing, which is when nothing commits. Say the record at offset
/// 41 deletes a group, and the high watermark is 40. The state no longer has the group, but a list still finds it here,
/// until the high watermark reaches 42.</para>
/// <para>As in Kafka, all records that a shard has loaded count as committed, because a new leader's high watermark can
/// be behind.</para>
/// </remarks>
internal sealed class ReplacedValues<T>
{
    private readonly Queue<(long Offset, string Key, T Value)> _replaced = [];
    private bool _isLoaded;

    public void Add(long offset, string key, T value)
    {
        if (_isLoaded)
        {
            _replaced.Enqueue((offset, key, value));
        }
    }

    public void Committed(long highWatermark)
    {
        _isLoaded = true;
        while (_replaced.TryPeek(out var first) && first.Offset < highWatermark)
        {
            _replaced.Dequeue();
        }
    }

    /// <summary>Returns the committed value of each key that has an uncommitted record.</summary>
    public Dictionary<string, T> ByKey() =>
        _replaced.DistinctBy(one => one.Key).ToDictionary(one => one.Key, one => one.Value);
}
