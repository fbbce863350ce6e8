using KRaftSharp.Log.Space;

namespace KRaftSharp.Log.Cleaning;

/// <summary>A log to clean and a delegate that posts to its owner's strand.</summary>
public sealed record CleanerTarget(PartitionLog Log, Action<Action> Post)
{
    /// <summary>The time after a delete horizon for which the cleaner waits for a replica that is away.</summary>
    internal const long MaxWaitMs = 7 * 86_400_000L;

    /// <summary>Null if the cleaner has nobody to wait for.</summary>
    public IReplicaSet? Replicas { get; init; }

    /// <summary>Runs a function on the owner's strand; the task completes there.</summary>
    public Task<T> RunAsync<T>(Func<T> function)
    {
        var done = new TaskCompletionSource<T>();
        Post(() =>
        {
            try
            {
                done.SetResult(function());
            }
            catch (Storage.StorageException error)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    /// <summary>Waits for a replica that is away within bounds, so that it cannot fill the disk. One that is catching
    /// up always counts, or it could have to begin again and again.</summary>
    internal RemovalLimit RemovalsAt(long nowMs)
    {
        DirectorySpace? space = Log.State.OpenOptions.Space;
        bool waits = Replicas is { IsInSync: false }
            && space?.HasRoom(SpaceUse.NewData, 2 * space.ReserveBytes) != false;
        return new RemovalLimit(Replicas?.CopiedTo ?? long.MaxValue, waits ? nowMs - MaxWaitMs : nowMs);
    }
}
