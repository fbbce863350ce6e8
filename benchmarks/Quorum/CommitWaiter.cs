using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>Completes waits for offsets as they are committed, and remembers the names of the committed records.
/// </summary>
internal sealed class CommitWaiter(int nodeId) : IQuorumListener
{
    private readonly PriorityQueue<TaskCompletionSource, long> _waits = new();
    private readonly HashSet<string> _names = [];
    private readonly Lock _lock = new();
    private long _committed = -1;
    private int? _leadsIn;

    /// <summary>The epoch in which this node leads, or null.</summary>
    public int? LeadsIn
    {
        get
        {
            lock (_lock)
            {
                return _leadsIn;
            }
        }
    }

    public bool HasApplied(string name)
    {
        lock (_lock)
        {
            return _names.Contains(name);
        }
    }

    /// <summary>Fails if the leadership of this epoch ends first, because the next leader can commit another record at
    /// the same offset.</summary>
    public Task WaitFor(int epoch, long offset)
    {
        lock (_lock)
        {
            if (epoch != _leadsIn)
            {
                return Task.FromException(LeaderChanged());
            }

            if (offset <= _committed)
            {
                return Task.CompletedTask;
            }

            TaskCompletionSource wait = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _waits.Enqueue(wait, offset);
            return wait.Task;
        }
    }

    public void HandleCommit(IReadOnlyList<CommittedBatch> batches)
    {
        lock (_lock)
        {
            _names.UnionWith(
                batches.SelectMany(batch => batch.Records).OfType<TopicRecord>().Select(it => it.Name.TrimEnd()));
            _committed = batches[^1].LastOffset;
            while (_waits.TryPeek(out TaskCompletionSource? wait, out long offset) && offset <= _committed)
            {
                _waits.Dequeue();
                wait.SetResult();
            }
        }
    }

    public void HandleLoadSnapshot(ISnapshotReader reader) => reader.Dispose();

    public void HandleLeaderChange(LeaderAndEpoch leader)
    {
        lock (_lock)
        {
            _leadsIn = leader.IsLeader(nodeId) ? leader.Epoch : null;
            while (_leadsIn is null && _waits.TryDequeue(out TaskCompletionSource? wait, out _))
            {
                wait.SetException(LeaderChanged());
            }
        }
    }

    private static InvalidOperationException LeaderChanged() => new("the leader changed before the commit");
}
