using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>One produce request: appended to its partitions, then parked until it can be acknowledged.</summary>
/// <remarks>
/// <para>The order of calls is <see cref="Add"/> for each partition, <see cref="Start"/>, which only queues the
/// appends, and <see cref="Run"/>, which has them written. Between the last two, the connection starts the other
/// requests that have arrived with this one, so that they share one write (see <see cref="AppendBurst"/>).</para>
/// <para>The task completes when every append is complete, or at the deadline. The operation is its own completion
/// source, so that a small write allocates few objects.</para>
/// </remarks>
internal class ProduceOperation(short requiredAcks) : TaskCompletionSource<IApiMessage?>, IWaiter
{
    private readonly List<PartitionAppend> _appends = new(1);
    private WakeScope _wakes;
    private int _pendingCount = 1;
    private int _done;

    /// <summary>The request's acks: -1 for all, 1 or 0.</summary>
    public short RequiredAcks => requiredAcks;

    public IReadOnlyList<PartitionAppend> Appends => _appends;

    public bool IsDone => Volatile.Read(ref _done) != 0;

    /// <summary>True when no append needs the request's bytes any longer.</summary>
    public bool IsWritten => _appends.TrueForAll(static append => append.IsAppended);

    /// <summary>True when every append has its result, even if the task has not been completed yet.</summary>
    public bool IsCompleting => Volatile.Read(ref _pendingCount) == 0;

    /// <summary>Adds an append, before <see cref="Start"/>.</summary>
    public PartitionAppend Add(Partition partition, LeaderAppend write, int slot)
    {
        var append = new PartitionAppend(this, partition, write) { Slot = slot };
        _appends.Add(append);
        return append;
    }

    /// <summary>Queues all appends, of which there is at least one. Nothing is written before <see cref="Run"/>.
    /// </summary>
    public void Start()
    {
        _wakes = _appends[0].Partition.Services.OpenWakes();
        _pendingCount = _appends.Count + 1;
        foreach (PartitionAppend append in _appends)
        {
            append.Partition.Enqueue(append, _wakes);
        }
    }

    /// <summary>Writes the queued appends, together with those of other operations.</summary>
    public void Run()
    {
        using (_wakes)
        {
            _appends.ForEach(static append => append.Partition.WriteQueued());
        }

        if (Interlocked.Decrement(ref _pendingCount) == 0)
        {
            Wake();
        }
    }

    /// <summary>Completes one append. After the last one, adds this operation to <paramref name="wakes"/>.</summary>
    public void CompleteAppend(PartitionAppend append, ErrorCode error, WakeScope wakes)
    {
        if (error == ErrorCode.None && requiredAcks != -1 && append.Partition.HasResigned)
        {
            error = ErrorCode.NotLeaderOrFollower;
        }

        if (append.TryComplete(error) && Interlocked.Decrement(ref _pendingCount) == 0)
        {
            wakes.Add(this);
        }
    }

    public void Wake()
    {
        if (Interlocked.Exchange(ref _done, 1) == 0)
        {
            Complete();
        }
    }

    /// <summary>Times out each append on its partition's strand, because a write may still use the request's
    /// bytes.</summary>
    public void Expire()
    {
        foreach (PartitionAppend append in _appends)
        {
            append.Partition.Expire(append);
        }
    }

    /// <summary>Completes the task. Called once, when all appends have their results.</summary>
    protected virtual void Complete() => SetResult(null);
}
