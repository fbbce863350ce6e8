using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication;

/// <content>Handles log directory failures and replica moves.</content>
public sealed partial class ReplicaManager
{
    /// <summary>The replicas that are not served while a move or a repair replaces their files, each with the writes
    /// that still wait for an acknowledgement. <see cref="Attach"/> serves them again.</summary>
    private readonly Dictionary<TopicPartition, KeptWrites> _detached = [];

    /// <inheritdoc cref="ReplicaDirectories.Offline"/>
    internal IEnumerable<KeyValuePair<TopicPartition, Uuid>> Offline => _directories.Offline;

    /// <summary>Takes the replicas of a failed log directory offline. Thread-safe.</summary>
    public void DirectoryFailed(LogDirectory directory) => _strand.Post(() =>
    {
        foreach (Partition partition in Partitions)
        {
            if (_managerServices.Logs.DirectoryOf(partition.Log.Directory) == directory)
            {
                TopicPartition name = partition.TopicPartition;
                _directories.MarkLost(name, partition.TopicId);
                _partitions.Remove(name, out _);
                _byId.TryRemove((partition.TopicId, name.Partition), out _);
                ReplicationLogMessages.ReplicaLost(_managerServices.Logger, name);
                partition.Leave(partition.Log.Dispose); // closes its files, so the disk can be unmounted
            }
        }
    });

    /// <summary>Moves a replica to another log directory (KIP-113). Any thread.</summary>
    internal ErrorCode Move(TopicPartition name, LogDirectory target) => Get(name) is { } partition
        ? _moves.Start(partition, target)
        : MissingPartitionError(name.Topic, name.Partition);

    /// <inheritdoc cref="ReplicaMoves.Into"/>
    internal IEnumerable<TopicPartition> MovesInto(LogDirectory target) => _moves.Into(target);

    /// <summary>Stops serving a replica and keeps its log and its waiting writes. Returns false if it was already
    /// removed.</summary>
    internal Task<bool> DetachAsync(Partition partition)
    {
        TaskCompletionSource<bool> done = new();
        _strand.Post(() =>
        {
            TopicPartition name = partition.TopicPartition;
            if (_isClosed || Get(name) != partition)
            {
                done.SetResult(false);
                return;
            }

            KeptWrites kept = _detached[name] = new KeptWrites(partition.TopicId);
            _partitions.Remove(name, out _);
            _byId.TryRemove((partition.TopicId, name.Partition), out _);
            partition.Leave(() => done.SetResult(true), kept);
        });
        return done.Task;
    }

    /// <summary>Serves a detached replica again, or deletes its log if it is no longer assigned here.</summary>
    /// <param name="lostEnd">The end of the last range of records that a repair has given up.</param>
    internal void Attach(TopicPartition name, long lostEnd = 0) => _strand.PostFlushing(() =>
    {
        KeptWrites kept = _detached[name];
        _detached.Remove(name);
        kept.FailBelow(lostEnd);
        try
        {
            if (!_isClosed && !ServeIfAssigned(name, kept))
            {
                _managerServices.Logs.Delete(name);
            }
        }
        finally
        {
            if (Get(kept.TopicId, name.Partition) is { } partition)
            {
                partition.Adopt(kept);
            }
            else
            {
                kept.FailAll();
            }
        }
    });

    /// <summary>Tries again to create the replicas that could not have their folder. The log that had the folder's name
    /// may be gone by now, or the disk may have free inodes again.</summary>
    private void RetryRefused() => _strand.PostFlushing(() =>
    {
        foreach (TopicPartition name in _isClosed ? [] : _directories.Refused)
        {
            ServeIfAssigned(name);
        }
    });

    private bool ServeIfAssigned(TopicPartition name, KeptWrites? kept = null)
    {
        if (!_image.Topics.TryGet(name.Topic, out TopicImage? topic)
            || !topic.Partitions.TryGetValue(name.Partition, out PartitionRegistration? now)
            || Array.IndexOf(now.Replicas, Options.BrokerId) < 0)
        {
            return false;
        }

        Serve(name, topic.Id, now, OptionsOf(name.Topic, _image), kept);
        return true;
    }

    private void Serve(
        TopicPartition name, Uuid topicId, PartitionRegistration now, TopicReplicaOptions options,
        KeptWrites? kept = null)
    {
        if (_detached.ContainsKey(name))
        {
            return;
        }

        if (GetOrCreate(name, topicId, options, now.DirectoryOf(Options.BrokerId)) is { } partition)
        {
            PartitionAssignment assignment = new(
                now.Leader, now.LeaderEpoch, now.PartitionEpoch, now.Replicas, now.Isr, now.UncountedReplicas);
            if (kept is { Known: { } known } && kept.TopicId == topicId)
            {
                partition.Resume(known, kept.Pending, assignment, options.Acks);
            }
            else
            {
                partition.Assign(assignment, options.Acks);
            }

            _reporter.OnAssigned(topicId, name.Partition, now);
            if (_managerServices.Logs.TakeInterruptedMove(name) is { IsOnline: true } target)
            {
                _moves.Start(partition, target);
            }
        }
    }
}
