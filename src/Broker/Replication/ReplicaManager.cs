using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Replication.Throttling;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication;

/// <summary>Keeps the replicas of this node in line with the metadata, and routes requests to them.</summary>
/// <remarks>
/// <para>Each change of the metadata arrives in <see cref="OnMetadataUpdate"/>. Say this is broker 2, and the
/// controller has created orders-0 with the replicas 1, 2 and 3 and the leader 1. The manager creates a log and a
/// <see cref="Partition"/>, and gives it this assignment. The partition becomes a follower, and a fetcher begins to
/// copy from broker 1. If a later change names broker 2 as the leader, the same partition leads. If it takes broker 2
/// off the replicas, the log is deleted.</para>
/// <para>A log is deleted only when current metadata says so, which is metadata with this broker's own registration. A
/// log that the metadata merely does not mention is set aside as a stray log.</para>
/// <para>Partitions are created and removed on the manager's strand. Requests look them up from any thread. Start with
/// src/Broker/Replication/README.md.</para>
/// </remarks>
public sealed partial class ReplicaManager : IMetadataSubscriber
{
    private readonly ReplicaManagerServices _managerServices;
    private readonly Strand _strand;
    private readonly Action<Action> _offload;
    private readonly PartitionMap<Partition> _partitions = new();
    private readonly ConcurrentDictionary<(Uuid TopicId, int Index), Partition> _byId = new();
    private readonly BrokerLookup _brokers;
    private readonly AlterPartitionSender _isrChanges;
    private readonly FetcherManager _fetchers;
    private readonly PartitionServices _services;
    private readonly LogMaintenance _maintenance;
    private readonly DirectoryAssigner _assigner;
    private readonly LogReporter _reporter;
    private readonly ReplicaMoves _moves;
    private readonly ReplicaDirectories _directories;
    private readonly ReplicationThrottles _throttles;
    private volatile MetadataImage _image = MetadataImage.Empty;
    private IReadOnlyList<IPartitionObserver> _observers = [];
    private bool _hasCheckedStrays;
    private bool _isClosed;

    public ReplicaManager(ReplicaManagerServices settings)
    {
        _managerServices = settings;
        _offload = settings.Offload ?? (static work => work());
        ReplicationOptions options = settings.Options;
        _strand = new Strand { OnFatalError = settings.OnStorageError, Offload = settings.Offload };
        _brokers = new BrokerLookup(options.InterBrokerListener, settings.BrokerEpoch);
        _isrChanges = new AlterPartitionSender(
            options.BrokerId, settings.Controller, _brokers, settings.Time, settings.Conditions, settings.OnFatalError);
        _throttles = new ReplicationThrottles(options.BrokerId, options.ThrottleWindows);
        _fetchers = new FetcherManager(new FetcherServices
        {
            Options = options,
            Transport = settings.Transport,
            Time = settings.Time,
            Logger = settings.Logger,
            Conditions = settings.Conditions,
            EndpointOf = _brokers.EndpointOf,
            BrokerEpoch = settings.BrokerEpoch,
            Throttle = _throttles.Follower,
            Offload = _offload,
            OnStorageError = settings.OnStorageError,
        });
        _services = new PartitionServices
        {
            Options = options,
            Time = settings.Time,
            Eligibility = _brokers,
            Logger = settings.Logger,
            IsrChanges = _isrChanges,
            Fetchers = _fetchers,
            Flushes = new FlushSlots(settings.Time, settings.Offload, settings.OnStorageError),
            IsClosed = topicId => _image.Mirrors.Closed(topicId) is not null,
            LogStarts = new LogStartSaver(settings.Logs, settings.OnStorageError),
            SpaceOf = settings.SpaceOf,
            Throttle = _throttles.Leader,
            Offload = settings.Offload,
            Spread = settings.Spread,
            OffloadRead = settings.OffloadRead,
            OnStorageError = settings.OnStorageError,
        };
        _assigner = new DirectoryAssigner(
            options.BrokerId, settings.Controller, settings.BrokerEpoch, settings.Time, settings.Conditions,
            settings.OnFatalError);
        _directories = new ReplicaDirectories(
            settings.Logs, _assigner, settings.IsCordoned, settings.Conditions, settings.Logger);
        _reporter = new LogReporter(settings, this);
        _moves = new ReplicaMoves(settings, this);
        Deadlines = new DeadlineWheel(settings.Time);
        Sessions = new FetchSessionCache(
            options.FetchSessionCacheSlots, ReplicationOptions.FetchSessionEvictionMs, settings.Random.NextBits());
        KeptSessions = new KeptSessions(Sessions.MaxBytes);
        _maintenance = new LogMaintenance(settings, () => _partitions.InOrder, RetryRefused, ExpireCuts);
    }

    public ReplicationOptions Options => _managerServices.Options;

    /// <summary>The latest metadata image applied to the replicas. Thread-safe.</summary>
    public MetadataImage Image => _image;

    /// <summary>The traffic counters of each topic on this node. Thread-safe.</summary>
    public IEnumerable<TopicTraffic> Traffic => _services.Traffic;

    /// <summary>The replicas of this node, in order. Any thread.</summary>
    public IReadOnlyList<Partition> Partitions => _partitions.InOrder;

    internal ReplicationThrottles Throttles => _throttles;

    internal DeadlineWheel Deadlines { get; }

    internal FetchSessionCache Sessions { get; }

    internal KeptSessions KeptSessions { get; }

    internal FlushSlots Flushes => _services.Flushes;

    internal TimeProvider Time => _managerServices.Time;

    internal ControllerSend Controller => _managerServices.Controller;

    internal long BrokerEpoch => _managerServices.BrokerEpoch();

    internal Microsoft.Extensions.Logging.ILogger Logger => _managerServices.Logger;

    internal ConditionBoard Conditions => _managerServices.Conditions;

    /// <summary>Returns the local replica, or null. Thread-safe.</summary>
    public Partition? Get(TopicPartition partition) => _partitions.Get(partition);

    /// <summary>Returns the local replica, or null. Thread-safe.</summary>
    public Partition? Get(Uuid topicId, int partition) => _byId.GetValueOrDefault((topicId, partition));

    /// <summary>Adds an observer. Must be called before the first metadata update.</summary>
    public void Observe(IPartitionObserver observer) => _observers = [.. _observers, observer];

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) =>
        _strand.PostFlushing(() => Apply(delta, image));

    /// <summary>Stops background work and checkpoints the high watermarks. LogManager closes the logs later.</summary>
    public async Task ShutdownAsync()
    {
        await _moves.StopAsync();
        var closed = new TaskCompletionSource();

        // The code that awaits this callback continues inside it, and flushes files. So post a callback that may flush.
        _strand.PostFlushing(() =>
        {
            _isClosed = true;
            _services.Flushes.Close();
            _fetchers.Dispose();
            _isrChanges.Dispose();
            _assigner.Dispose();
            _reporter.Dispose();
            Deadlines.Dispose();
            _maintenance.Dispose();
            closed.SetResult();
        });
        await closed.Task;
        await _managerServices.Logs.CheckpointAsync();
    }

    /// <summary>Runs a started produce operation and registers its deadline if it has to wait.</summary>
    internal void Run(ProduceOperation operation, long timeoutMs)
    {
        operation.Run();
        if (!operation.IsDone)
        {
            // Kafka never times out a write with acks=1, so some clients send a timeout of 100 ms with it. Such a write
            // waits until a follower that does not respond has left the ISR.
            long leastMs = operation.RequiredAcks == 1 ? 2 * Math.Min(Options.ReplicaLagTimeMaxMs, int.MaxValue) : 0;
            Deadlines.Add(operation, _services.NowMs + Math.Max(leastMs, timeoutMs));
        }
    }

    internal FetchOperation Fetch(FetchPlan plan, FetchParameters parameters, long receivedAtMs)
    {
        plan.Session.Apply(parameters.Terms);
        List<FetchEntry> active = plan.Session.ActiveEntries(_services.NowMs, Options.ReplicaLagTimeMaxMs);
        foreach (FetchEntry entry in active)
        {
            // A replica without a role may have been removed or replaced.
            if (entry.Partition is null || entry.Partition.View.Role == PartitionRole.None)
            {
                Resolve(entry, plan.IsIncremental);
            }
        }

        if (parameters.MayRead is { } mayRead)
        {
            FetchFilter.Apply(active, mayRead, _image.Topics);
        }

        var operation = new FetchOperation(plan, parameters, Sessions, _services, Deadlines, receivedAtMs);
        operation.Start(active);
        return operation;
    }

    /// <summary>Advances a partition's log start and waits for the other replicas.</summary>
    internal RecordDeletion Delete(TopicPartition name, long offset, long timeoutMs)
    {
        var deletion = new RecordDeletion(offset);
        if (Get(name) is { } partition)
        {
            partition.Delete(deletion);
        }
        else
        {
            deletion.Complete(ErrorCode.NotLeaderOrFollower, -1);
        }

        if (!deletion.IsDone)
        {
            Deadlines.Add(deletion, _services.NowMs + (timeoutMs > 0 ? timeoutMs : RecordDeletion.DefaultTimeoutMs));
        }

        return deletion;
    }

    /// <summary>Passes the time of the last contact with the voters to the <see cref="LeaderLease"/>.</summary>
    internal void RenewLease(long? contactMs, int timeoutMs) =>
        _services.Lease.Renew(_services.NowMs, contactMs, timeoutMs);

    /// <inheritdoc cref="RejectedBatches.Add"/>
    internal void NoteRejected(string topic, int partition, ReadOnlySpan<byte> records, ErrorCode error) =>
        _services.Rejected.Add(topic, partition, records, error, _services.NowMs);

    internal bool HasTier => _services.RemoteReads is not null;

    /// <summary>Adds tiered storage, before the node serves.</summary>
    internal void UseTier(IRemoteReads reads, ITieredFollowers followers)
    {
        _services.RemoteReads = reads;
        _fetchers.UseTier(followers);
    }

    /// <inheritdoc cref="FetcherManager.Replace"/>
    internal void ReplaceFetcher(int leaderId) => _fetchers.Replace(leaderId);

    /// <summary>Returns the error for a partition that this node does not serve.</summary>
    internal ErrorCode MissingPartitionError(string topic, int partition) =>
        _image.Topics.Partition(topic, partition) switch
        {
            null => ErrorCode.UnknownTopicOrPartition,
            _ when _directories.IsLost(new TopicPartition(topic, partition)) => ErrorCode.KafkaStorageError,
            _ => ErrorCode.NotLeaderOrFollower,
        };

    private void Resolve(FetchEntry entry, bool isIncremental)
    {
        FetchKey key = entry.Key;
        entry.Partition = key.Name is { } name
            ? Get(new TopicPartition(name, key.Partition))
            : Get(key.TopicId, key.Partition);
        if (entry.Partition is not null)
        {
            entry.KnownName = entry.Partition.TopicPartition.Topic;
            entry.LookupError = ErrorCode.None;
            return;
        }

        TopicsImage topics = _image.Topics;
        bool isKnown = key.Name is not null ? topics.TryGet(key.Name, out TopicImage? topic)
            : topics.TryGet(key.TopicId, out topic);
        if (isKnown)
        {
            entry.KnownName = topic!.Name;
            entry.LookupError = MissingPartitionError(topic.Name, key.Partition);
        }
        else if (isIncremental && key.Name is null && entry.KnownName is { } known)
        {
            // The session has known this topic id, but the topic has been deleted. If a new topic with the same name
            // has a replica here, the client gets INCONSISTENT_TOPIC_ID (KIP-516).
            entry.LookupError = Get(new TopicPartition(known, key.Partition)) is null
                ? MissingPartitionError(known, key.Partition)
                : ErrorCode.InconsistentTopicId;
        }
        else
        {
            entry.LookupError = key.Name is null ? ErrorCode.UnknownTopicId : ErrorCode.UnknownTopicOrPartition;
        }
    }

    private void Apply(MetadataDelta delta, MetadataImage image)
    {
        if (_isClosed)
        {
            return;
        }

        _brokers.Cluster = image.Cluster;
        _throttles.Update(delta, image);
        _fetchers.Resize(_managerServices.FetcherCount(image));
        _assigner.SetVersion(image.Features.MetadataVersion);
        try
        {
            foreach (TopicImage topic in delta.Topics.Deleted.Values)
            {
                foreach (int index in topic.Partitions.Keys)
                {
                    Remove(new TopicPartition(topic.Name, index), topic.Id);
                }

                _services.ForgetTraffic(topic.Name);
                if (HasOwnRegistration(image.Cluster))
                {
                    _managerServices.Logs.CutRetention.OnDeleted(topic.Id);
                }
            }

            _image = image;
            foreach (TopicDelta topic in delta.Topics.Changed.Values)
            {
                Apply(topic, image);
            }

            SetStraysAside(image);
            if (HasOwnRegistration(image.Cluster))
            {
                _managerServices.Logs.ForgetAbsent(
                    name => image.Topics.Partition(name.Topic, name.Partition)?.Replicas.Contains(Options.BrokerId)
                        != true);
            }

            if (delta.Topics.Deleted.Count > 0)
            {
                ExpireCuts();
            }
        }
        catch (StorageException error)
        {
            _managerServices.OnStorageError(error);
        }

        ApplyConfigs(delta, image);
        if (delta.ChangedBrokers.Count > 0)
        {
            _fetchers.BrokersChanged();
            foreach (int id in delta.ChangedBrokers.Where(image.Cluster.IsActive))
            {
                // A restarted broker can rejoin ISRs with its next fetch.
                _services.PollsOf(id).Shorten(_services.NowMs);
            }

            foreach (Partition partition in Partitions)
            {
                partition.CheckReplicas();
            }
        }
    }

    private void Apply(TopicDelta topic, MetadataImage image)
    {
        TopicReplicaOptions? options = null;
        foreach ((int index, PartitionChange change) in topic.Partitions)
        {
            var name = new TopicPartition(topic.Name, index);
            PartitionRegistration now = change.After;
            if (Array.IndexOf(now.Replicas, Options.BrokerId) < 0)
            {
                Remove(name, topic.Id);
                continue;
            }

            options ??= OptionsOf(topic.Name, image);
            try
            {
                Serve(name, topic.Id, now, options);
            }
            catch (StorageException error)
            {
                _managerServices.OnStorageError(
                    error); // replicas in other directories still need their part of the delta
            }
        }
    }

    /// <summary>Returns the replica, or null if it cannot have a log.</summary>
    private Partition? GetOrCreate(TopicPartition name, Uuid topicId, TopicReplicaOptions options, Uuid assigned)
    {
        if (_partitions.TryGet(name, out Partition? existing))
        {
            if (existing.TopicId == topicId)
            {
                return existing;
            }

            Remove(name, existing.TopicId);
        }

        if (_directories.Open(name, topicId, options.Log, assigned) is not { } log)
        {
            return null;
        }

        var partition = new Partition(log, _services)
        {
            Observers = [.. _observers.Where(observer => observer.Observes(name.Topic))],
        };
        _partitions.Set(name, partition);
        _byId[(topicId, name.Partition)] = partition;
        return partition;
    }

    private void Remove(TopicPartition name, Uuid topicId)
    {
        _directories.Forget(name, topicId);
        _moves.Cancel(name);
        if (!_partitions.TryGet(name, out Partition? partition) || partition.TopicId != topicId)
        {
            return;
        }

        _partitions.Remove(name, out _);
        _byId.TryRemove((topicId, name.Partition), out _);
        bool isTrusted = HasOwnRegistration(_brokers.Cluster);
        partition.Leave(() =>
        {
            if (_managerServices.Logs.Get(name)?.TopicId != topicId)
            {
                return;
            }

            if (isTrusted)
            {
                _managerServices.Logs.Delete(name);
                ReplicationLogMessages.Deleted(_managerServices.Logger, name, topicId);
            }
            else
            {
                _managerServices.Logs.SetAside(
                    name, "the metadata has neither this replica nor this broker's registration");
            }

            RetryRefused();
        });
    }

    /// <summary>Sets aside the logs that the metadata does not assign to this broker, once it is current.</summary>
    /// <remarks>Absence is no proof of deletion: the metadata itself may have been lost.</remarks>
    private void SetStraysAside(MetadataImage image)
    {
        if (_hasCheckedStrays || !HasOwnRegistration(image.Cluster))
        {
            return;
        }

        _hasCheckedStrays = true;
        foreach (PartitionLog log in _managerServices.Logs.Logs)
        {
            if (_partitions.Get(log.TopicPartition) is null && log.TopicId != Uuid.MetadataTopicId)
            {
                _managerServices.Logs.SetAside(log.TopicPartition, "the metadata does not assign it to this broker");
            }
        }

        RetryRefused();
    }

    private void ExpireCuts()
    {
        (MetadataImage image, CutRetention cuts) = (_image, _managerServices.Logs.CutRetention);
        if (!cuts.IsEmpty && HasOwnRegistration(image.Cluster))
        {
            _offload(() => cuts.Apply(Time.ExpiryClockMs(), (id, index) => image.Topics.TryGet(id, out var topic)
                ? (OptionsOf(topic.Name, image).Log, Get(id, index)?.Log.LogStartOffset ?? 0)
                : null));
        }
    }

    private bool HasOwnRegistration(ClusterImage cluster) =>
        BrokerEpoch is >= 0 and long epoch && cluster.Broker(Options.BrokerId)?.Epoch == epoch;
}
