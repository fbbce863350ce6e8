using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tiering.Rules;
using KRaftSharp.Tiering.Status;
using KRaftSharp.Tiering.Tasks;

namespace KRaftSharp.Tiering;

/// <summary>Runs a broker's tiered storage in rounds: it tells each log what is in the store, and starts the jobs that
/// copy and delete (KIP-405).</summary>
/// <remarks>
/// <para>Say a leader has closed the segment with the offsets 0 to 999. In the next round, by default within 30
/// seconds, <see cref="SegmentCopier"/> uploads it and records the copy in the catalog. When the local retention has
/// passed, <see cref="CopyWatch"/> on each replica looks for the copy in the store, and only then may the log drop its
/// own segment. When the total retention has passed, <see cref="RemoteExpiry"/> on the leader deletes the copy.</para>
/// <para>From the second of these steps on, the store has the only copy. So each change of the store passes the
/// <see cref="StoreGate"/>, which asks whether this cluster owns it. Each job runs by itself, so a job that waits for
/// the store delays no other job, and no request. See docs/internals/tiering.md.</para>
/// </remarks>
internal sealed class TierManager : IDisposable
{
    private readonly TierServices _services;
    private readonly ReplicaManager _replicas;
    private readonly StoreGate _gate;
    private readonly DeletionProofs _proofs;
    private readonly SegmentRemover _remover;
    private readonly SegmentCopier _copier;
    private readonly CopyProbe _probe;
    private readonly DeletedTopics _deleted;
    private readonly OrphanSweep _orphans;
    private readonly TierJob _claiming;
    private readonly TierJob _deletedTopics;
    private readonly TierJob _sweep;
    private readonly ConcurrentDictionary<Partition, LeaderJobs> _led = new();
    private readonly ConcurrentDictionary<Partition, ReplicaJobs> _watched = new();
    private readonly Strand _strand;
    private readonly ITimer _timer;
    private long _rounds;

    public TierManager(TierServices services, ReplicaManager replicas, StoreGate gate, DeletionProofs proofs)
    {
        (_services, _replicas, _gate, _proofs) = (services, replicas, gate, proofs);
        _remover = new SegmentRemover(services, gate);
        _copier = new SegmentCopier(services, gate, _remover, proofs);
        _probe = new CopyProbe(services);
        _deleted = new DeletedTopics(services, _remover, proofs);
        _orphans = new OrphanSweep(services, gate, _remover, _deleted, _probe);
        _claiming = NewJob("the check of the store's owner", gate.RenewAsync);
        _deletedTopics = NewJob("the cleanup after deleted topics", _deleted.RunAsync);
        _sweep = NewJob("the search for orphaned objects in the store", _orphans.RunAsync);
        _strand = new Strand { OnFatalError = services.OnFatalError, Dispatcher = services.Offload };
        _timer = services.Time.CreateTimer(
            _ => _strand.Post(RunRound), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        services.Stats.Partitions = Describe;
        services.Stats.Strays = Strays;
        services.Stats.TaskLoad = () => Math.Min(1, (_copier.Slots.Running + _remover.Slots.Running)
            / ((double)services.Options().MaxCopies + services.Options().MaxExpirations));
        services.Catalog.Changed += changed =>
        {
            if (replicas.Get(changed.TopicId, changed.Index) is { } partition)
            {
                Refresh(partition);
            }
        };
    }

    public void Start()
    {
        TimeSpan interval = TimeExtensions.TimerDelay(_services.Options().TaskIntervalMs);
        _timer.Change(interval, interval);
    }

    public void Dispose()
    {
        _timer.Dispose();
        _strand.Post(() =>
        {
            EndJobs(static _ => true);
            EndWatches(static _ => true);
        });
    }

    private TierJob NewJob(string name, Func<Task> work, CancellationToken ended = default) =>
        new(name, work, _services, _gate) { Ended = ended };

    private void RunRound()
    {
        if (_services.Stopping.IsCancellationRequested)
        {
            return;
        }

        _claiming.Start();
        EndJobs(static partition => !partition.View.IsLeader);
        Partition[] partitions = [.. _replicas.Partitions.Where(UsesStore)];
        HashSet<Partition> current = [.. partitions];
        EndWatches(partition => !current.Contains(partition));
        string? unshared = null;
        foreach (Partition partition in partitions)
        {
            Refresh(partition);
            ReplicaJobs replica = _watched.GetOrAdd(partition, NewWatch);
            unshared ??= replica.Watch.Error;
            replica.Watching.Start();
            replica.Repairing.Start();
            if (partition.View.IsLeader)
            {
                LeaderJobs jobs = _led.GetOrAdd(partition, NewJobs);
                jobs.Copying.Start();
                jobs.Expiring.Start();
            }
        }

        _services.Stats.Blocked = _gate.Error ?? _services.Catalog.Error ?? unshared;
        _deletedTopics.Start();
        bool isSweepDue = SweepRule.IsRegular(++_rounds)
            && _services.Image().Topics.Partition(TopicNames.RemoteLogMetadata, 0)?.Leader == _services.BrokerId;
        if (isSweepDue
            || ((_orphans.UnlistedTopics.Count > 0 || _sweep.Error is not null) && SweepRule.IsRepeat(_rounds)))
        {
            _sweep.Start();
        }

        foreach (string topic in _services.Stats.Topics.Except(_services.Image().Topics.ByName.Keys))
        {
            _services.Stats.Forget(topic);
        }
    }

    private bool UsesStore(Partition partition) =>
        partition.Log.Options.IsTiered || SegmentsOf(partition) is { All.Count: > 0 } || _led.ContainsKey(partition);

    private IEnumerable<RemoteStray> Strays() =>
        _deleted.Strays.Select(static partition => new RemoteStray(partition.Topic, StrayKind.Unknown))
            .Union(_led.Where(static led => led.Value.Describer.IsHeld)
                .Select(static led => new RemoteStray(led.Key.TopicPartition.Topic, StrayKind.Held)))
            .Union(_orphans.UnlistedTopics.Select(static topic => new RemoteStray(topic, StrayKind.Unlisted)));

    private RemoteSegmentList? SegmentsOf(Partition partition) =>
        _services.Catalog.SegmentsOf(partition.TopicId, partition.TopicPartition.Partition);

    /// <summary>Tells a log which of its segments local retention may drop.</summary>
    private void Refresh(Partition partition) => partition.Inspect(() =>
    {
        PartitionLog log = partition.Log;
        if (SegmentsOf(partition) is { } listed && _led.GetValueOrDefault(partition)?.Expiry.IsDeletingCopies != true)
        {
            // A copy of which an unclean election has replaced a part still holds the other records, so a follower may
            // rely on it. The leader may not, because it must upload those records again.
            RemoteHistory history = listed.In(log.Epochs.Entries, log.LogEndOffset);
            long start = log.LocalStartOffset;
            long end = partition.View.IsLeader ? history.CopiedEnd(start) : history.ReadableEnd(start);
            CopyWatch? watch = _watched.GetValueOrDefault(partition)?.Watch;
            log.SetTiered(history.HighestOffset, watch?.EndOf(history, start, end) ?? start);
        }
    });

    private LeaderJobs NewJobs(Partition partition)
    {
        CancellationTokenSource resigned = new();
        LogDescriber describer = new(partition, _services, _gate, _proofs, resigned.Token);
        RemoteExpiry expiry = new(partition, _services, _remover, describer, _probe, resigned.Token);
        (string name, CancellationToken ended) = ($"{partition.TopicPartition}", resigned.Token);
        return new LeaderJobs(
            NewJob($"{name}: copying", () => _copier.CopyAsync(partition, ended), ended),
            NewJob($"{name}: remote retention", expiry.RunAsync, ended), expiry, describer, resigned);
    }

    private ReplicaJobs NewWatch(Partition partition)
    {
        CancellationTokenSource removed = new();
        (string name, CancellationToken ended) = ($"{partition.TopicPartition}", removed.Token);
        CopyWatch watch = new(partition, _services, _probe, _proofs, ended);
        CopyRepair repair = new(partition, _services.BrokerId, watch, _probe, _copier, _remover, ended);
        return new ReplicaJobs(
            NewJob($"{name}: the check of its copies", WatchAsync, ended),
            NewJob($"{name}: the repair of its copies", repair.RunAsync, ended), watch, removed);

        async Task WatchAsync()
        {
            try
            {
                await watch.RunAsync(_gate.Breaks);
            }
            finally
            {
                Refresh(partition);
            }
        }
    }

    private void EndWatches(Func<Partition, bool> isEnded)
    {
        foreach (Partition partition in Sorted(_watched.Keys.Where(isEnded)))
        {
            _watched.TryRemove(partition, out ReplicaJobs? jobs);
            jobs!.Removed.Cancel();
        }
    }

    private void EndJobs(Func<Partition, bool> isEnded)
    {
        foreach (Partition partition in Sorted(_led.Keys).Where(isEnded))
        {
            _led.TryRemove(partition, out LeaderJobs? jobs);
            jobs!.Resigned.Cancel();
        }
    }

    // Jobs are ended in a fixed order, so that a simulation with the same seed runs the same way.
    private static IEnumerable<Partition> Sorted(IEnumerable<Partition> partitions) =>
        partitions.OrderBy(static partition => partition.TopicPartition).ThenBy(static partition => partition.TopicId);

    private IEnumerable<PartitionTier> Describe()
    {
        foreach (Partition partition in _replicas.Partitions.Where(static one => one.View.IsLeader
            && one.Log.Options.IsTiered))
        {
            LeaderJobs? jobs = _led.GetValueOrDefault(partition);
            List<ClosedSegment> lag = [.. _copier.Uncopied(partition)];
            long lagBytes = lag.Sum(static segment => (long)segment.SizeBytes);
            RemoteSegmentList listed = SegmentsOf(partition) ?? RemoteSegmentList.Empty;
            yield return (jobs?.Expiry.Measures ?? new PartitionTier(partition.TopicPartition)) with
            {
                IsListed = SegmentsOf(partition) is not null,
                RemoteBytes = listed.FinishedBytes,
                RemoteSegments = listed.All.Count,
                TotalBytes = listed.FinishedBytes + lagBytes + partition.Log.ActiveBytes(),
                CopyLagBytes = lagBytes,
                CopyLagSegments = lag.Count,
                Error = jobs?.Copying.Error ?? jobs?.Expiring.Error,
            };
        }
    }

    private sealed record ReplicaJobs(
        TierJob Watching, TierJob Repairing, CopyWatch Watch, CancellationTokenSource Removed);

    private sealed record LeaderJobs(
        TierJob Copying, TierJob Expiring, RemoteExpiry Expiry, LogDescriber Describer,
        CancellationTokenSource Resigned);
}
