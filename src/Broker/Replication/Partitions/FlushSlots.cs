using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Limits the concurrent flushes for flush.messages in each log directory. Thread-safe.</summary>
/// <remarks>Concurrent flushes share the file system's journal commit, but each blocks a pool thread. The other threads
/// stay free for requests, timers and the metadata log. A disk that hangs takes no slot of another.</remarks>
internal sealed class FlushSlots(int cores)
{
    public const int MinCount = 8;

    private readonly Strand _strand = new();
    private readonly Dictionary<string, Slots> _directories = new(StringComparer.Ordinal);
    private volatile bool _isClosed;

    /// <summary>True at a shutdown, when the partitions no longer own their logs.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Calls back when a slot is free, in order. The caller must then call <see cref="Release"/>.</summary>
    public void Acquire(string directory, Action granted) => _strand.Post(() =>
    {
        if (!_directories.TryGetValue(directory, out Slots? slots))
        {
            _directories.Add(directory, slots = new Slots(Math.Max(MinCount, cores)));
        }

        slots.Waiting.Enqueue(granted);
        slots.Grant();
    });

    public void Release(string directory) => _strand.Post(() =>
    {
        Slots slots = _directories[directory];
        slots.Used--;
        slots.Grant();
    });

    public void Close() => _isClosed = true;

    private sealed class Slots(int count)
    {
        public Queue<Action> Waiting { get; } = new();

        public int Used { get; set; }

        public void Grant()
        {
            if (Used < count && Waiting.TryDequeue(out Action? granted))
            {
                Used++;
                granted();
            }
        }
    }
}
