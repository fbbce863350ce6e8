using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Mirror.Writing;

/// <summary>Runs a function on a partition's strand.</summary>
internal sealed class LeaderStep<T>(Func<ReplicationState, T> run) : TaskCompletionSource<T>, IFollowerStep
{
    public bool MayFlush { get; init; }

    public void Run(ReplicationState state) => SetResult(run(state));

    public Task<T> RunOn(Partition partition)
    {
        partition.Follow(this);
        return Task;
    }
}
