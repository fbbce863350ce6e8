using System.Diagnostics.CodeAnalysis;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The logs that wait for a flush, with a queue for each topic. Not thread-safe.</summary>
/// <remarks>If 3,000 partitions of one topic get a record at once, a single queue would make each other topic wait for
/// 3,000 flushes. So the topics take turns.</remarks>
internal sealed class TopicTurns
{
    private readonly Dictionary<string, Queue<IFlushWaiter>> _byTopic = new(StringComparer.Ordinal);
    private readonly Queue<Queue<IFlushWaiter>> _turns = new();

    public void Enqueue(IFlushWaiter waiter)
    {
        if (!_byTopic.TryGetValue(waiter.Topic, out Queue<IFlushWaiter>? queue))
        {
            queue = new Queue<IFlushWaiter>();
            _byTopic.Add(waiter.Topic, queue);
            _turns.Enqueue(queue);
        }

        queue.Enqueue(waiter);
    }

    public bool TryDequeue([NotNullWhen(true)] out IFlushWaiter? waiter)
    {
        if (!_turns.TryDequeue(out Queue<IFlushWaiter>? queue))
        {
            waiter = null;
            return false;
        }

        waiter = queue.Dequeue();
        if (queue.Count > 0)
        {
            _turns.Enqueue(queue);
        }
        else
        {
            _byTopic.Remove(waiter.Topic);
        }

        return true;
    }
}
