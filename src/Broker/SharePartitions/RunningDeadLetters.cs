using KRaftSharp.Broker.ShareCoordinator;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>The dead letters of this broker that are on their way, or whose result is not stored yet.</summary>
/// <remarks>A job kills the only member of its group at its last attempt. The share partition is unloaded while the
/// dead letter is on its way, and the restarted member loads it again. The stored state still says that this record
/// needs a dead letter. So the new instance looks here, and waits for the running write instead of starting a second
/// one. Its other records are delivered meanwhile. Any thread.</remarks>
internal sealed class RunningDeadLetters
{
    private readonly Lock _lock = new();
    private readonly Dictionary<SharePartitionKey, HashSet<Send>> _sends = [];

    /// <summary>Returns a task for the dead letters of all these records, or null if some are not among the sends.
    /// </summary>
    public static Task? Covering(IEnumerable<Send> sends, StateBatch records)
    {
        long next = records.FirstOffset;
        List<Task> tasks = [];
        foreach (Send send in sends.OrderBy(static send => send.Records.FirstOffset))
        {
            if (next <= records.LastOffset && send.Records.FirstOffset <= next && next <= send.Records.LastOffset)
            {
                tasks.Add(send.Written);
                next = send.Records.LastOffset + 1;
            }
        }

        return next > records.LastOffset ? Task.WhenAll(tasks) : null;
    }

    public Send[] Of(SharePartitionKey key)
    {
        lock (_lock)
        {
            return [.. _sends.GetValueOrDefault(key) ?? []];
        }
    }

    public void Add(SharePartitionKey key, Send send)
    {
        lock (_lock)
        {
            (_sends[key] = _sends.GetValueOrDefault(key) ?? []).Add(send);
        }
    }

    public void Remove(SharePartitionKey key, Send send)
    {
        lock (_lock)
        {
            _sends[key].Remove(send);
            if (_sends[key].Count == 0)
            {
                _sends.Remove(key);
            }
        }
    }

    /// <summary>The write of the dead letters for one range of records.</summary>
    public sealed class Send(StateBatch records, Task written)
    {
        public StateBatch Records => records;

        /// <summary>Completes when the write has succeeded or was given up.</summary>
        public Task Written => written;
    }
}
