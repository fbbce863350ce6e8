using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Hosting;

/// <summary>Remembers the highest offsets in each partition whose jobs have succeeded at their first call. Not
/// thread-safe.</summary>
/// <remarks>When an outage begins, only a few jobs behind a failed one can have succeeded, namely those that ran beside
/// it. If hundreds have, the job itself is the likely cause. A job that has come again may have been in other
/// instances, whose successes are unknown here, so for it the distance to the furthest success counts.</remarks>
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

    /// <summary>Returns the number of offsets by which the furthest success is ahead of a record.</summary>
    public long LeadOver(ConsumerRecord record) =>
        _offsets.GetValueOrDefault((record.TopicId, record.TopicPartition)).Max - record.Offset;

    public bool HaveOvertaken(ConsumerRecord record, int needed) => record.DeliveryCount > 1
        ? LeadOver(record) >= needed
        : _offsets.GetValueOrDefault((record.TopicId, record.TopicPartition)).Highest is { } highest
            && highest.Count >= needed && highest.Peek() > record.Offset;
}
