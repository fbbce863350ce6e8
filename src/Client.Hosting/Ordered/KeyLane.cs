using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Keeps the records of one key in one partition in order. It holds the record or batch that is being handled,
/// and in <c>Behind</c> the later records of that key, which wait for it while other keys go ahead. A worker that keeps
/// the order of the whole partition has one <i>shared</i> lane for it, and a further lane for each key that waits for a
/// retry. <c>Dispatcher</c> runs the lanes.</summary>
internal sealed class KeyLane(PendingRecords partition)
{
    public const int SharedKey = 0;

    public PendingRecords Partition => partition;

    public int Key { get; set; }

    public bool IsShared => Key == SharedKey;

    public ConsumerRecord[] Records { get; private set; } = [];

    /// <summary>The number of <see cref="Records"/> that may be committed.</summary>
    public int Finished { get; set; }

    public Queue<ConsumerRecord> Behind { get; } = [];

    public ConsumerRecord? FirstUnfinished => Finished < Records.Length ? Records[Finished] : FirstBehind;

    private ConsumerRecord? FirstBehind => Behind.TryPeek(out ConsumerRecord? next) ? next : null;

    /// <summary>The timestamp at which the current records were started.</summary>
    public long StartedAt { get; private set; }

    /// <summary>True if the current records no longer count against the loops of the dispatcher.</summary>
    public bool IsAside { get; set; }

    /// <summary>True once the first unfinished record has failed and waits in its place.</summary>
    public bool IsStuck { get; set; }

    /// <summary>While the first unfinished record waits for a retry, the number of records with its key that are not
    /// <see cref="Behind"/>; otherwise zero.</summary>
    public int Delayed { get; set; }

    /// <summary>The records that are being handled or copied; null during a wait.</summary>
    public IReadOnlyList<ConsumerRecord>? Running { get; set; }

    public RetryStage Stage => partition.Stage;

    public CrashCounts Crashes => partition.Handover.Crashes;

    public CancellationToken Closed => partition.Closed;

    public CancellationToken Aborted => partition.Aborted;

    /// <summary>Returns true if an error comes from the end of the partition's work, and not from a record.</summary>
    public bool IsInterruptedBy(Exception error) =>
        Aborted.IsCancellationRequested || (error is OperationCanceledException && Closed.IsCancellationRequested);

    /// <summary>Takes the next records from a queue.</summary>
    public void Start(Queue<ConsumerRecord> source, int count, long timestamp)
    {
        Records = Records.Length == count ? Records : new ConsumerRecord[count];
        for (int i = 0; i < count; i++)
        {
            Records[i] = source.Dequeue();
        }

        (Finished, IsAside, StartedAt) = (0, false, timestamp);
    }
}
