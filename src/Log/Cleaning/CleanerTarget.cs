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

    /// <summary>Returns how far the cleaner may remove tombstones and markers, for the sake of the
    /// <see cref="IReplicaSet"/>.</summary>
    /// <remarks>While a replica is outside the ISR, they stay for <see cref="CleanerTarget.MaxWaitMs"/> beyond their
    /// delete horizon. That wait ends when the disk gets low, so that a dead broker cannot fill it. A follower that is
    /// still copying always counts, because it would otherwise have to start empty again and again.</remarks>
    internal RemovalLimit RemovalsAt(long nowMs)
    {
        DirectorySpace? space = Log.State.OpenOptions.Space;
        bool waits = Replicas is { IsInSync: false }
            && space?.HasRoom(SpaceUse.NewData, 2 * space.ReserveBytes) != false;
        return new RemovalLimit(Replicas?.CopiedTo ?? long.MaxValue, waits ? nowMs - MaxWaitMs : nowMs);
    }
}
