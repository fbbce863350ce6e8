using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tiering.Status;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>The services that the tasks of tiered storage share.</summary>
internal sealed record TierServices
{
    public required int BrokerId { get; init; }

    public required string ClusterId { get; init; }

    public required IObjectStore Objects { get; init; }

    /// <summary>The start of all keys of this cluster in <see cref="Objects"/>.</summary>
    public required string KeyPrefix { get; init; }

    public required SegmentStore Segments { get; init; }

    public required OwnObjects Own { get; init; }

    public required EffectiveConfigs Configs { get; init; }

    public required IRemoteCatalog Catalog { get; init; }

    public required Func<TieringOptions> Options { get; init; }

    public required Func<MetadataImage> Image { get; init; }

    /// <summary>Returns an image with everything that was committed before the call.</summary>
    public required Func<Task<MetadataImage>> CurrentImageAsync { get; init; }

    /// <summary>The connections for lookups at the leaders of partitions.</summary>
    public required BrokerRequests Brokers { get; init; }

    public required TierStats Stats { get; init; }

    public required TimeProvider Time { get; init; }

    public required Prng Random { get; init; }

    public required ILogger Logger { get; init; }

    public required ConditionBoard Conditions { get; init; }

    /// <summary>Runs work on another thread, if there is one.</summary>
    public required Action<Action> Offload { get; init; }

    /// <summary>Takes a failed log directory offline.</summary>
    public required Action<Exception> OnStorageError { get; init; }

    public required Action<Exception> OnFatalError { get; init; }

    /// <summary>Cancelled when the node shuts down.</summary>
    public required CancellationToken Stopping { get; init; }

    /// <inheritdoc cref="ObjectNames.ListAsync"/>
    public IAsyncEnumerable<(string Key, ObjectName Name)> ListSegmentsAsync(
        string folder, CancellationToken cancellation) =>
        ObjectNames.ListAsync(Objects, KeyPrefix, folder, cancellation);

    /// <summary>Runs a function on a partition's strand. The caller resumes elsewhere, and delays no append.
    /// </summary>
    public Task<T> OnStrandAsync<T>(Partition partition, Func<T> function, bool mayFlush = false)
    {
        TaskCompletionSource<T> done = new();
        Action<Action> post = mayFlush ? partition.PostFlushing : partition.Post;
        post(() =>
        {
            try
            {
                Stopping.ThrowIfCancellationRequested();
                T result = function();
                Offload(() => done.SetResult(result));
            }
            catch (Exception error) when (error is StorageException or OperationCanceledException)
            {
                Offload(() => done.SetException(error));
            }
        });
        return done.Task;
    }

    /// <summary>Awaits work. Returns the failure of the store or the catalog that ended it, or null.</summary>
    public async Task<ObjectStoreException?> AttemptAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (ObjectStoreException error)
        {
            return Stopping.IsCancellationRequested ? null : error;
        }
        catch (OperationCanceledException)
        {
            // The node stops, or the replica has lost its role.
        }
        catch (StorageException error)
        {
            OnStorageError(error);
        }
        catch (Exception error)
        {
            OnFatalError(error);
        }

        return null;
    }
}
