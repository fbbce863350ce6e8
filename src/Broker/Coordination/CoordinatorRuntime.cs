using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Runs a coordinator, with one shard of state for each partition of its topic that this node leads. A shard
/// is loaded when the node becomes leader and unloaded when the leadership ends.</summary>
internal sealed class CoordinatorRuntime<TState>(CoordinatorOptions<TState> options) : IPartitionObserver
    where TState : class, ICoordinatorState
{
    private readonly ConcurrentDictionary<int, CoordinatorShard<TState>> _shards = new();

    /// <summary>True while any shard on this node is loading. Any thread.</summary>
    public bool IsLoading => _shards.Values.Any(shard => shard.Status == ErrorCode.CoordinatorLoadInProgress);

    public bool Observes(string topic) => topic == options.Topic;

    /// <summary>Returns None if the partition's shard is loaded here, otherwise the error for clients. Any
    /// thread.</summary>
    public ErrorCode StatusOf(int partition) =>
        _shards.TryGetValue(partition, out CoordinatorShard<TState>? shard) ? shard.Status : ErrorCode.NotCoordinator;

    /// <summary>Returns the replica that a shard writes to, or null if this node has no such shard. Any
    /// thread.</summary>
    public Partition? ReplicaOf(int partition) => _shards.GetValueOrDefault(partition)?.Partition;

    /// <summary>Returns the shard's leader epoch, or -1 if this node has no such shard. Any thread.</summary>
    public int EpochOf(int partition) =>
        _shards.TryGetValue(partition, out CoordinatorShard<TState>? shard) ? shard.LeaderEpoch : -1;

    /// <summary>Counts something in the state, also while it loads. Any thread.</summary>
    /// <param name="counter">Runs outside the strand, so it may only read a stored number.</param>
    public long Count(Func<TState, int> counter) => _shards.Values.Sum(shard => (long)shard.Count(counter));

    /// <summary>Runs an operation on the shard of <paramref name="partition"/>. The operation sets its pending response
    /// or parks it in the state, and returns the records to write. The task completes on any thread.</summary>
    /// <param name="isIndependent">True if the operation reads nothing that the records of other independent operations
    /// change, so that they can share a batch. Its decision must not be transactional or divisible.</param>
    public Task<CoordinatorResult<T>> Run<T>(
        int partition, Func<TState, DeferredResponse<T>, CoordinatorDecision> operation, bool isIndependent = false)
        where T : class
    {
        DeferredResponse<T> deferred = new();
        if (_shards.TryGetValue(partition, out CoordinatorShard<TState>? shard))
        {
            shard.Run(deferred, state => operation(state, deferred), isIndependent);
        }
        else
        {
            deferred.Fail(ErrorCode.NotCoordinator);
        }

        return deferred.Task;
    }

    /// <summary>Joins a list from each shard, in partition order. Returns null if one is loading or has just closed,
    /// because the others alone would look complete.</summary>
    /// <param name="read">Does not wait for replication, and so must allow for uncommitted records.</param>
    public async Task<List<T>?> ListAsync<T>(Func<TState, IEnumerable<T>> read)
    {
        List<T> all = [];
        foreach (int partition in _shards.Keys.Order())
        {
            var part = await Run<T[]>(partition, (state, deferred) => deferred.Now([.. read(state)]));
            if (part.Value is null)
            {
                return null;
            }

            all.AddRange(part.Value);
        }

        return IsLoading ? null : all;
    }

    /// <summary>Runs an operation without a response on every loaded shard, in partition order.</summary>
    public void RunOnAll(Func<TState, CoordinatorDecision> operation)
    {
        foreach (CoordinatorShard<TState> shard in _shards.Values.OrderBy(shard => shard.Index))
        {
            shard.Run(null, operation);
        }
    }

    /// <summary>Runs an operation without a response.</summary>
    public void Run(int partition, Func<TState, CoordinatorDecision> operation)
    {
        if (_shards.TryGetValue(partition, out CoordinatorShard<TState>? shard))
        {
            shard.Run(null, operation);
        }
    }

    /// <summary>Appends a transaction marker to a partition and replays it.</summary>
    public async Task<ErrorCode> EndTransactionAsync(int partition, TransactionEnd end)
    {
        CoordinatorResult<TransactionEnd> result = await Run<TransactionEnd>(
            partition, (_, deferred) => new CoordinatorDecision([]) { End = end, Committed = () => deferred.Set(end) });
        return result.Error;
    }

    public void OnBecameLeader(Partition partition, int leaderEpoch)
    {
        if (_shards.TryGetValue(partition.TopicPartition.Partition, out CoordinatorShard<TState>? kept)
            && kept.Partition == partition)
        {
            // The leadership was not interrupted, so no other broker has written and the state is still valid.
            kept.LeaderEpoch = leaderEpoch;
            return;
        }

        CoordinatorShard<TState> shard = new(options, partition, leaderEpoch);
        _shards[shard.Index] = shard;
        shard.Load();
    }

    public void OnResigned(Partition partition) => Drop(partition, ErrorCode.NotCoordinator);

    public void HighWatermarkMoved(Partition partition, long highWatermark)
    {
        if (_shards.TryGetValue(partition.TopicPartition.Partition, out CoordinatorShard<TState>? shard)
            && shard.Partition == partition)
        {
            shard.OnHighWatermark();
        }
    }

    /// <summary>Unloads all shards. The logs are kept.</summary>
    public void Shutdown()
    {
        foreach (CoordinatorShard<TState> shard in _shards.Values.OrderBy(shard => shard.Index))
        {
            Drop(shard.Partition, ErrorCode.NotCoordinator);
        }
    }

    private void Drop(Partition partition, ErrorCode error)
    {
        int index = partition.TopicPartition.Partition;
        if (_shards.TryGetValue(index, out CoordinatorShard<TState>? shard) && shard.Partition == partition)
        {
            _shards.TryRemove(index, out _);
            shard.Close(error);
        }
    }
}
