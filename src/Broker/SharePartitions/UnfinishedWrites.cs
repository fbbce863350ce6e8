using KRaftSharp.Broker.ShareCoordinator;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Counts the instances of each share partition that are writing its state.</summary>
/// <remarks>A share partition is unloaded when its last member leaves, but it finishes its writes. If the next member
/// loaded the state meanwhile, it would get acknowledged records again. So a load waits here. Any thread.</remarks>
internal sealed class UnfinishedWrites
{
    private readonly Lock _lock = new();
    private readonly Dictionary<SharePartitionKey, (int Count, TaskCompletionSource Done)> _writing = [];

    public void Begin(SharePartitionKey key)
    {
        lock (_lock)
        {
            _writing[key] = _writing.TryGetValue(key, out var known) ? (known.Count + 1, known.Done) : (1, new());
        }
    }

    public void End(SharePartitionKey key)
    {
        TaskCompletionSource done;
        lock (_lock)
        {
            (int count, done) = _writing[key];
            if (count > 1)
            {
                _writing[key] = (count - 1, done);
                return;
            }

            _writing.Remove(key);
        }

        done.SetResult();
    }

    /// <summary>Completes when the partition has no unfinished writes.</summary>
    public Task WhenDoneAsync(SharePartitionKey key)
    {
        lock (_lock)
        {
            return _writing.TryGetValue(key, out var known) ? known.Done.Task : Task.CompletedTask;
        }
    }
}
