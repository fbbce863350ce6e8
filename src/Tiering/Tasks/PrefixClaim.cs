using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Proves that the store's prefix belongs to this cluster, by an object with the cluster id. Thread-safe.
/// </summary>
/// <remarks>
/// <para>Two clusters that are given the same URL by mistake must not manage each other's segments. So the first
/// cluster writes its id under the prefix, and a cluster with another id refuses the store. Two clusters can have the
/// same id, such as the default of a container image. So a second object has the id of the catalog's topic, which is
/// random.</para>
/// <para>Kafka writes neither object. If the cluster id is missing or the catalog's id differs, a prefix with segments
/// must have a topic of this cluster. In a prefix without segments, only a node that has seen the earlier catalog may
/// replace its id. A copy of the disks has both ids, and is left to <c>StoreTenure</c>. See
/// docs/internals/tiering.md.</para>
/// </remarks>
internal sealed class PrefixClaim(TierServices services)
{
    private readonly string _key = services.Own.ClusterIdKey;
    private readonly string _catalogKey = services.Own.CatalogIdKey;
    private Task? _verification;
    private bool _hasForeignTopics;
    private string? _provenCatalog;
    private volatile string? _error;

    /// <summary>The reason why the last check found the prefix to be another cluster's, or null.</summary>
    public string? Error => _error;

    /// <summary>The store and its prefix, as the subject of a sentence.</summary>
    public string Place =>
        $"The store {services.Objects.Name}" + (services.KeyPrefix.Length > 0 ? $", under {services.KeyPrefix}," : "");

    /// <summary>Claims an unused prefix. It needs neither the metadata nor the catalog.</summary>
    /// <exception cref="NodeConfigException">Another cluster has claimed the prefix.</exception>
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public async Task CheckAtStartAsync()
    {
        string? owner = await ReadAsync(_key);
        if (owner is null && !await HasTopicAsync(static _ => true))
        {
            owner = await ClaimAsync();
        }

        if (owner is not null && owner != services.ClusterId)
        {
            throw new NodeConfigException(ClaimedBy(owner));
        }
    }

    /// <summary>Completes if the store has this cluster's ids. It asks the store once, and again after each
    /// <see cref="Doubt"/>.</summary>
    /// <exception cref="ObjectStoreException">The store failed, or the prefix is another cluster's.</exception>
    public Task VerifyAsync()
    {
        Task? last = Volatile.Read(ref _verification);
        if (last is { IsFaulted: false })
        {
            return last;
        }

        TaskCompletionSource<Task> started = new();
        Task next = started.Task.Unwrap();
        if (Interlocked.CompareExchange(ref _verification, next, last) != last)
        {
            return VerifyAsync();
        }

        started.SetResult(CheckAsync());
        return next;
    }

    /// <summary>Makes the next <c>VerifyAsync</c> read the ids from the store again. Tasks call it after a failure.
    /// During an outage of the store, each task then fails at that read, before it has written records to the
    /// catalog.</summary>
    public void Doubt()
    {
        if (Volatile.Read(ref _verification) is { IsCompleted: true } last)
        {
            Interlocked.CompareExchange(ref _verification, null, last);
        }
    }

    private async Task CheckAsync()
    {
        string? reason = _error = await FindErrorAsync();
        if (reason is not null)
        {
            throw new ObjectStoreException(ObjectStoreError.Denied, reason);
        }
    }

    private async Task<string?> FindErrorAsync()
    {
        string? owner = await ReadAsync(_key);
        if (owner is not null && owner != services.ClusterId)
        {
            return ClaimedBy(owner);
        }

        (string? stored, string own) = (await ReadAsync(_catalogKey), await CatalogIdAsync());
        if (owner is null || (stored ?? own) != own)
        {
            // Once the store was found to have only foreign topics, it is not listed again, because listing a large
            // store is costly.
            _hasForeignTopics = _hasForeignTopics || await HasOnlyForeignTopicsAsync();
            if (_hasForeignTopics)
            {
                return $"{Place} has only segments of topics that this cluster does not know. Give each cluster a "
                    + $"directory or prefix of its own. If no other uses it, write {services.ClusterId} into the "
                    + $"object {_key}, and delete {_catalogKey}.";
            }
        }

        if ((stored ?? own) != own && stored != _provenCatalog && !await HasTopicAsync(IsOwn))
        {
            return $"{Place} belongs to another cluster with the id {services.ClusterId}. Give each cluster "
                + $"a directory or prefix of its own. If no other uses it, delete the object {_catalogKey}.";
        }

        owner ??= await ClaimAsync();
        if (owner == services.ClusterId && stored != own)
        {
            await services.Objects.WriteAsync(
                _catalogKey, new BytesContent(Encoding.UTF8.GetBytes(own)), services.Stopping);
        }

        _provenCatalog = own;
        return owner == services.ClusterId ? null : ClaimedBy(owner);
    }

    private async Task<string> CatalogIdAsync()
    {
        if (!services.Image().Topics.ByName.ContainsKey(TopicNames.RemoteLogMetadata))
        {
            await services.Catalog.CatchUpAllAsync(services.Stopping);
        }

        return services.Image().Topics.ByName.GetValueOrDefault(TopicNames.RemoteLogMetadata).ToString();
    }

    private string ClaimedBy(string owner) =>
        $"{Place} belongs to the cluster {owner}, and this is the cluster {services.ClusterId}. Give each cluster a "
        + "directory or prefix of its own. If that cluster is lost, keep its objects: 'kraftsharp restore URL' brings "
        + "its tiered topics into this one.";

    private async Task<bool> HasOnlyForeignTopicsAsync()
    {
        HashSet<Uuid> unknown = [];
        if (await HasTopicAsync(topicId => unknown.Add(topicId) && IsOwn(topicId)) || unknown.Count == 0)
        {
            return false;
        }

        await services.Catalog.CatchUpAllAsync(services.Stopping);
        return !unknown.Any(IsOwn);
    }

    private bool IsOwn(Uuid topicId) => services.Image().Topics.ById.ContainsKey(topicId)
        || services.Catalog.Partitions.Any(partition => partition.TopicId == topicId);

    /// <summary>Lists the store up to the first segment of a wanted topic.</summary>
    private ValueTask<bool> HasTopicAsync(Func<Uuid, bool> isWanted) =>
        services.ListSegmentsAsync(services.KeyPrefix, services.Stopping)
            .AnyAsync(one => isWanted(one.Name.TopicId), services.Stopping);

    /// <summary>Writes this cluster's id unless the store has one. Returns the id that the store has afterwards,
    /// because another node may have written first.</summary>
    private async Task<string> ClaimAsync()
    {
        await services.Objects.TryCreateAsync(_key, Encoding.UTF8.GetBytes(services.ClusterId), services.Stopping);
        return await ReadAsync(_key) ?? throw new ObjectStoreException(
            ObjectStoreError.Unavailable, $"{Place} has lost the object {_key} right after it was written.");
    }

    private Task<string?> ReadAsync(string key) => services.Own.ReadTextAsync(key, services.Stopping);
}
