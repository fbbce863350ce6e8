namespace KRaftSharp.Broker.Coordination;

/// <summary>The values that uncommitted records have replaced, so that a list needs not wait for replication.
/// Strand-owned.</summary>
/// <remarks>As in Kafka, all that a shard loads counts as committed: a new leader's high watermark can be behind.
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
