using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>The entry for ShareFetch and ShareAcknowledge on this broker. It keeps a <see cref="LocalShareGroup"/> for
/// each share group that fetches from here. Any thread.</summary>
internal sealed class ShareGroups(ShareServices services) : IMetadataSubscriber
{
    private const string VersionFeature = "share.version";

    private readonly ConcurrentDictionary<string, LocalShareGroup> _groups = new(StringComparer.Ordinal);

    /// <summary>True if the cluster features enable share groups.</summary>
    public bool IsEnabled => services.Image().Features.LevelOf(VersionFeature) > 0;

    /// <summary>Applies a member's acknowledgements and fetches records for it.</summary>
    public async Task<ShareResult> RunAsync(ShareRequest request)
    {
        TaskCompletionSource<ShareResult> completion = new();
        Start(request, completion);
        ShareResult response = await completion.Task;
        if (response.Error == ErrorCode.ShareSessionLimitReached && request.Fetch is { MaxWaitMs: > 0 } fetch)
        {
            // A client fetches again as soon as it has the response, so an immediate refusal would make it spin.
            await services.Time.DelayAsync(fetch.MaxWaitMs);
        }

        return response;
    }

    public void ConnectionClosed(long connectionId)
    {
        if (services.Sessions.Closed(connectionId) is { } groupId
            && _groups.TryGetValue(groupId, out LocalShareGroup? group))
        {
            group.Post(() =>
            {
                group.ConnectionClosed(connectionId);
                RetireIfEmpty(group);
            });
        }
    }

    /// <summary>Unloads all groups when the feature is disabled.</summary>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (image.Features.LevelOf(VersionFeature) == 0)
        {
            Shutdown();
        }
    }

    /// <summary>Unloads all groups. Members lose their locks.</summary>
    public void Shutdown()
    {
        foreach (LocalShareGroup group in _groups.Values)
        {
            group.Post(() => Retire(group));
        }
    }

    private void Start(ShareRequest request, TaskCompletionSource<ShareResult> completion)
    {
        LocalShareGroup group = _groups.GetOrAdd(request.GroupId, id => new LocalShareGroup(id, services));
        group.Post(() =>
        {
            if (group.IsRetired)
            {
                Start(request, completion);
                return;
            }

            new ShareExchange(group, request, completion.SetResult).Start();
            RetireIfEmpty(group);
        });
    }

    private void RetireIfEmpty(LocalShareGroup group)
    {
        if (group.IsEmpty && !group.IsRetired)
        {
            Retire(group);
        }
    }

    private void Retire(LocalShareGroup group)
    {
        _groups.TryRemove(new KeyValuePair<string, LocalShareGroup>(group.GroupId, group));
        group.Retire();
    }
}
