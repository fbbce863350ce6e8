namespace KRaftSharp.Client.Producer;

/// <summary>A queue of the sends that wait for metadata or memory before they can join a batch, oldest first. It is for
/// a whole topic, or for one partition that the metadata lacks.</summary>
/// <remarks>The lock of <see cref="PendingSends"/> guards the queues. A send stays queued while it is served.</remarks>
internal sealed class SendLane(string topic, int? partition, CancellationTokenSource abandoned)
{
    // The size up to which the chunks for copies of records grow. Chunks of this size are on the large object heap,
    // where the garbage collector does not copy them.
    private const int MaxChunkBytes = 256 * 1024;
    private const int SendsPerSegment = 1024;

    private readonly Queue<Queue<PendingSend>> _segments = new();
    private Queue<PendingSend>? _tail;
    private Memory<byte> _free = Array.Empty<byte>(); // memory without an array would turn empty into null
    private int _chunkBytes;
    private volatile KafkaException? _abandonError;

    public string Topic => topic;

    /// <summary>Null for the lane of the whole topic.</summary>
    public int? Partition => partition;

    /// <summary>The oldest send; null if the lane is empty.</summary>
    public PendingSend? First => _segments.TryPeek(out Queue<PendingSend>? head) ? head.Peek() : null;

    /// <summary>Flushes, each with the last send that it waits for.</summary>
    public Queue<(Task Last, TaskCompletionSource Done)> Flushes { get; } = new();

    public Task? Last { get; private set; }

    /// <summary>The last failed wait for metadata. It also fails the sends with a deadline up to the given one, which
    /// would otherwise cost a request each.</summary>
    public (KafkaException Error, long MaxDeadlineMs)? MetadataFailure { get; set; }

    public KafkaException? AbandonError => _abandonError;

    public CancellationToken Abandoned => abandoned.Token;

    public void Enqueue(in PendingSend send)
    {
        if (_tail is null or { Count: 0 or SendsPerSegment })
        {
            _segments.Enqueue(_tail = new Queue<PendingSend>(_tail?.Count ?? 1));
        }

        _tail.Enqueue(send);
        Last = send.Task;
    }

    public PendingSend Dequeue()
    {
        Queue<PendingSend> head = _segments.Peek().Count == 1 ? _segments.Dequeue() : _segments.Peek();
        return head.Dequeue();
    }

    public void Abandon(KafkaException error)
    {
        _abandonError = error;
        abandoned.Cancel();
    }

    /// <summary>Returns space for the copy of a record.</summary>
    public Memory<byte> Allocate(int length)
    {
        if (length > _free.Length)
        {
            _chunkBytes = Math.Max(length, 2 * Math.Min(_chunkBytes, MaxChunkBytes / 2));
            _free = GC.AllocateUninitializedArray<byte>(_chunkBytes);
        }

        Memory<byte> taken = _free[..length];
        _free = _free[length..];
        return taken;
    }
}
