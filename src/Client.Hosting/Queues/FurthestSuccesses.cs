using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Remembers the highest offsets that a queue worker has handled in each partition. Not thread-safe.</summary>
/// <remarks>When an outage begins, only a few jobs behind a failed one can have succeeded, namely those that ran beside
/// it. If hundreds have, the job itself is the likely cause. For a job that has come again, one is enough.</remarks>
internal sealed class FurthestSuccesses
{
    private readonly Dictionary<(Uuid, TopicPartition), (PriorityQueue<long, long> Highest, long Max)> _offsets = [];

    /// <param name="needed">The number of later successes from which a job counts as overtaken.</param>
    public void Add(ConsumerRecord record, int needed)
    {
        var (highest, max) = _offsets.GetValueOrDefault((record.TopicId, record.TopicPartition));
        highest ??= new();
        _offsets[(record.TopicId, record.TopicPartition)] = (highest, Math.Max(max, record.Offset));
        highest.Enqueue(record.Offset, record.Offset);
        while (highest.Count > needed)
        {
            highest.Dequeue();
        }
    }

    public bool HaveOvertaken(ConsumerRecord record, int needed) =>
        _offsets.TryGetValue((record.TopicId, record.TopicPartition), out var seen) && (record.DeliveryCount > 1
            ? seen.Max > record.Offset
            : seen.Highest.Count >= needed && seen.Highest.Peek() > record.Offset);
}
