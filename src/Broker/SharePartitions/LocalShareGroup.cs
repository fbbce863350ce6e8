using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Broker.SharePartitions.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>One share group on one broker: its sessions, the <see cref="SharePartition"/>s that this broker leads, and
/// the fetches that wait for records.</summary>
/// <remarks>All of it runs on one strand, so a fetch reads and acquires records in one step, and two members cannot get
/// the same ones. The group's members and their assignment are not here, but in its coordinator.</remarks>
internal sealed class LocalShareGroup : IWaiter
{
    private const string VersionFeature = "share.version";
    private const short DeadLetterFeatureLevel = 2;

    private readonly Strand _strand;
    private readonly Dictionary<string, ShareSession> _sessions = new(StringComparer.Ordinal);
    private readonly Dictionary<TopicIdPartition, SharePartition> _partitions = [];
    private readonly List<ShareFetchOperation> _waiting = [];
    private readonly List<SharePartition> _changed = [];
    private (ConfigsImage Configs, FeaturesImage Features, ShareGroupOptions Settings)? _options;

    public LocalShareGroup(string groupId, ShareServices services)
    {
        GroupId = groupId;
        Services = services;
        _strand = new Strand { OnFatalError = services.OnFatalError, Offload = services.OffloadRead };
        Changes = new ChangedPartitions(wakes => wakes.Add(this));
    }

    public string GroupId { get; }

    public ShareServices Services { get; }

    /// <summary>The share partitions whose logs have changed. Each such change wakes the group.</summary>
    public ChangedPartitions Changes { get; }

    bool IWaiter.IsDone => false;

    /// <summary>True once this instance is closed. Requests must then use a new one.</summary>
    public bool IsRetired { get; private set; }

    public bool IsEmpty => _sessions.Count == 0 && _partitions.Count == 0;

    /// <summary>The group's current configs.</summary>
    public ShareGroupOptions Options
    {
        get
        {
            MetadataImage image = Services.Image();
            if (_options is not { } known || !ReferenceEquals(known.Configs, image.Configs)
                || !ReferenceEquals(known.Features, image.Features))
            {
                known = (image.Configs, image.Features, ShareGroupOptions.Of(
                    Services.Configs, GroupId, image.Features.LevelOf(VersionFeature) >= DeadLetterFeatureLevel));
                _options = known;
            }

            return known.Settings;
        }
    }

    public void Post(Action action) => _strand.Post(action);

    public void PostSlow(Action action) => _strand.PostSlow(action);

    void IWaiter.Wake() => _strand.Post(static (group, _) => ((LocalShareGroup)group!).TakeChanges(), this, null);

    void IWaiter.Expire() => throw new NotSupportedException("A share group has no deadline.");

    public ShareSession? Session(string memberId) => _sessions.GetValueOrDefault(memberId);

    /// <summary>Opens a session. Returns false if the broker's session limit is reached.</summary>
    public bool TryOpen(ShareSession session)
    {
        RemoveSession(session.MemberId);
        if (!Services.Sessions.TryEnter())
        {
            return false;
        }

        _sessions[session.MemberId] = session;
        Services.Sessions.Opened(session.ConnectionId, GroupId);
        return true;
    }

    /// <summary>Closes a session and releases its records. Returns false if there is no such session.</summary>
    public bool Close(string memberId)
    {
        if (Session(memberId) is not { } session)
        {
            return false;
        }

        RemoveSession(memberId);

        foreach (TopicIdPartition partition in session.Partitions)
        {
            _partitions.GetValueOrDefault(partition)?.Release(memberId);
        }

        return true;
    }

    /// <summary>Closes the sessions of a connection. Unloads the group's partitions if no session remains.</summary>
    public void ConnectionClosed(long connectionId)
    {
        string[] gone = [.. _sessions.Values.Where(session => session.ConnectionId == connectionId)
            .Select(session => session.MemberId)];
        foreach (string memberId in gone)
        {
            Close(memberId);
        }

        if (_sessions.Count == 0)
        {
            FenceAll(ErrorCode.NotLeaderOrFollower);
        }
    }

    /// <summary>Closes all sessions and fences all share partitions.</summary>
    public void Retire()
    {
        IsRetired = true;
        foreach (string memberId in _sessions.Keys.ToArray())
        {
            RemoveSession(memberId);
        }

        FenceAll(ErrorCode.NotLeaderOrFollower);
    }

    /// <summary>Returns the share partition if it is in memory and this broker still leads it.</summary>
    public SharePartition? Find(TopicIdPartition partition)
    {
        if (!_partitions.TryGetValue(partition, out SharePartition? found))
        {
            return null;
        }

        if (!found.IsLeader)
        {
            found.Fence(ErrorCode.NotLeaderOrFollower);
            Drop(found);
            return null;
        }

        return found;
    }

    /// <summary>Returns the share partition or an error. A new share partition starts loading.</summary>
    public (SharePartition? Found, ErrorCode Error) FindOrLoad(TopicIdPartition name)
    {
        if (Find(name) is { } known)
        {
            return (known, ErrorCode.None);
        }

        if (Services.Replicas.Get(name.TopicId, name.Partition) is not { } partition)
        {
            return (null, Services.Image().Topics.ById.GetValueOrDefault(name.TopicId) switch
            {
                null => ErrorCode.UnknownTopicId,
                var topic when topic.Partitions.ContainsKey(name.Partition) => ErrorCode.NotLeaderOrFollower,
                _ => ErrorCode.UnknownTopicOrPartition,
            });
        }

        ReplicaView view = partition.View;
        if (!view.IsLeader)
        {
            return (null, ErrorCode.NotLeaderOrFollower);
        }

        SharePartition loading = new(
            this, new SharePartitionKey(GroupId, name.TopicId, name.Partition), partition, view.LeaderEpoch);
        _partitions[name] = loading;
        loading.Load();
        return (loading, ErrorCode.None);
    }

    /// <summary>Applies a member's acknowledgements for one partition.</summary>
    public void Acknowledge(
        TopicIdPartition name, string memberId, IReadOnlyList<Acknowledgement> acks, Action<ShareError?> done)
    {
        switch (Find(name))
        {
            case { IsActive: true } partition:
                partition.Acknowledge(memberId, acks, Options, done);
                break;
            case { Status: SharePartitionStatus.Loading }:
                done(new ShareError(
                    ErrorCode.InvalidRecordState,
                    "Batch record not found. The request batch offsets are not found in the cache."));
                break;
            default:
                done(ShareError.Of(ErrorCode.UnknownTopicOrPartition));
                break;
        }
    }

    public void Wait(ShareFetchOperation operation)
    {
        _waiting.RemoveAll(static waiting => waiting.IsDone);
        if (!_waiting.Contains(operation))
        {
            _waiting.Add(operation);
        }
    }

    /// <summary>Wakes the fetches that are parked on a partition.</summary>
    public void Changed(SharePartition partition)
    {
        Activate(partition);
        foreach (ShareFetchOperation operation in _waiting.ToArray())
        {
            if (operation.IsFor(partition))
            {
                // Post it, because the current change may still be in progress.
                Post(operation.CompleteOrPark);
            }
        }
    }

    /// <summary>Removes a failed or fenced share partition. The next request loads a new instance.</summary>
    public void Drop(SharePartition partition)
    {
        if (_partitions.GetValueOrDefault(partition.Name) == partition)
        {
            _partitions.Remove(partition.Name);
        }

        Changed(partition);
    }

    /// <summary>Runs the parked fetches whose logs have changed.</summary>
    public void TakeChanges()
    {
        _changed.Clear();
        Changes.Take(_changed, static (all, watch) => all.Add((SharePartition)watch));
        _changed.ForEach(Activate);
        foreach (ShareFetchOperation operation in _changed.Count == 0 ? [] : _waiting.ToArray())
        {
            if (!operation.IsDone && _changed.Exists(operation.IsFor))
            {
                operation.CompleteOrPark();
            }
        }
    }

    private void Activate(SharePartition partition)
    {
        foreach (ShareSession session in _sessions.Values)
        {
            session.Activate(partition.Name);
        }
    }

    /// <summary>Removes a session without releasing its records.</summary>
    private void RemoveSession(string memberId)
    {
        if (_sessions.Remove(memberId))
        {
            Services.Sessions.Leave();
        }
    }

    private void FenceAll(ErrorCode error)
    {
        foreach (SharePartition partition in _partitions.Values.ToArray())
        {
            partition.Fence(error);
            Drop(partition);
        }
    }
}
