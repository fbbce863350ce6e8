namespace KRaftSharp.Client.Producer;

/// <summary>Keeps the errors of posted records that have no callback, until a flush or the close throws them.
/// Thread-safe.</summary>
internal sealed class FailedPosts
{
    private const int MaxListedTopics = 10;

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, long> _records = [];
    private readonly UnobservedSends? _unobserved;
    private KafkaException? _first;

    /// <param name="unobserved">Also gets each error, because an exception of the close can be hidden by another.
    /// </param>
    public FailedPosts(UnobservedSends? unobserved)
    {
        _unobserved = unobserved;
        Callback = OnDone;
    }

    /// <summary>The callback for a post that has none of its own.</summary>
    public Action<RecordMetadata, KafkaException?> Callback { get; }

    /// <summary>Throws if a post has failed since the last call.</summary>
    public void ThrowIfAny()
    {
        lock (_gate)
        {
            if (_first is not { } first)
            {
                return;
            }

            string[] topics = [.. _records.Take(MaxListedTopics).Select(it => $"{it.Value} to topic '{it.Key}'")];
            string message = $"{_records.Values.Sum()} posted record(s) failed ({string.Join(", ", topics)}): "
                + $"{first.Message.TrimEnd('.')}. To learn which records fail, pass a callback to PostAsync";
            _records.Clear();
            _first = null;
            throw new KafkaException(first.Code, message);
        }
    }

    private void OnDone(RecordMetadata record, KafkaException? error)
    {
        if (error is null)
        {
            return;
        }

        string topic = record.Partition.Topic;
        _unobserved?.Watch(topic, error, records: 1, isReceived: static () => false);
        lock (_gate)
        {
            _first ??= error;
            _records[topic] = _records.GetValueOrDefault(topic) + 1;
        }
    }
}
