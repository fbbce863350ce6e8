using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Runs one coordinator (of groups, transactions or share state) on this node. It has a shard of state for
/// each partition of the coordinator's topic that this node leads.</summary>
/// <remarks>
/// <para>The state of a group must survive the loss of its broker. So each change is a record in an internal topic, and
/// the leader of the group's partition is its coordinator. Say a group's id hashes to partition 7 of
/// __consumer_offsets. The broker that begins to lead partition 7 creates a <see cref="CoordinatorShard{TState}"/>,
/// which replays that log into a new state and then serves the group. When the leadership ends, the state is dropped,
/// and requests get NOT_COORDINATOR.</para>
/// <para>An operation looks at the state and returns a <see cref="CoordinatorDecision"/>: the records to write, and
/// what to do when they are committed. A response waits for the high watermark, so that a client never learns of a
/// change that the next coordinator could lack. See "The coordinator runtime" in docs/internals/groups.md.</para>
/// </remarks>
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

    /// <summary>Joins a list from each shard, in partition order. Returns null if a shard is loading or has just
    /// closed, because the lists of the others would look like the complete answer.</summary>
    /// <param name="read">Lists one state. The result does not wait for replication, so this function must itself leave
    /// out the effects of uncommitted records (see <see cref="ReplacedValues{T}"/>).</param>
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
