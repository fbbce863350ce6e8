using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Tests.Property.Simulation.Cluster;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>A tiered topic with one partition, and every batch of every branch that its replicas have had.</summary>
internal sealed class TieredTopic(string name, IReadOnlyList<ClusterMachine> machines)
{
    private readonly Dictionary<(int Epoch, long Offset), WrittenBatch> _batches = [];
    private readonly Dictionary<int, IReadOnlyList<EpochEntry>> _branches = [];

    public string Name => name;

    /// <summary>The id of the first topic with this name. A late request can create another.</summary>
    public Uuid? Id { get; private set; }

    /// <summary>True for two replicas and unclean elections, which may lose acknowledged records.</summary>
    public bool IsUnclean { get; init; }

    /// <summary>retention.bytes, or -1. Such a topic also gets DeleteRecords.</summary>
    public int RetentionBytes { get; init; } = -1;

    /// <summary>True if tiering is switched off and on.</summary>
    public bool IsSwitched { get; init; }

    public bool MayLoseItsStart => RetentionBytes >= 0 || IsSwitched;

    /// <summary>True once the deletion of the topic has been requested.</summary>
    public bool IsDeleted { get; set; }

    /// <summary>The highest offset of a DeleteRecords request.</summary>
    public long TrimmedTo { get; set; }

    /// <summary>The running replica that leads in the newest epoch, with its node.</summary>
    public (int Node, Partition Replica)? Leader => machines
        .Select(machine => (machine.Id, Replica: ReplicaOn(machine)))
        .Where(one => one.Replica?.View is { IsLeader: true } view && _branches.ContainsKey(view.LeaderEpoch))
        .OrderByDescending(one => one.Replica!.View.LeaderEpoch)
        .Select(one => ((int, Partition)?)(one.Id, one.Replica!)).FirstOrDefault();

    public Partition? ReplicaOn(ClusterMachine machine) =>
        machine.Node?.Replicas?.Get(new TopicPartition(name, 0)) is { } replica
        && (Id ??= replica.TopicId) == replica.TopicId
            ? replica
            : null;

    public void Add(WrittenBatch batch)
    {
        for (long offset = batch.BaseOffset; offset <= batch.LastOffset; offset++)
        {
            _batches.TryAdd((batch.Epoch, offset), batch);
        }
    }

    /// <summary>Notes the epochs with which a leader begins its term.</summary>
    public void AddBranch(Partition leader) => _branches.TryAdd(leader.View.LeaderEpoch, leader.Log.Epochs.Entries);

    /// <summary>Returns the batch that holds an offset and was written in an epoch.</summary>
    public WrittenBatch? Written(int epoch, long offset) => _batches.GetValueOrDefault((epoch, offset));

    /// <summary>Returns the batches from an offset on, as the log of one leader has them.</summary>
    public IEnumerable<WrittenBatch> Branch(int leaderEpoch, long offset)
    {
        IReadOnlyList<EpochEntry> epochs = _branches[leaderEpoch];
        while (Written(epochs.LastOrDefault(one => one.StartOffset <= offset, new(-1, 0)).Epoch, offset) is { } batch)
        {
            yield return batch;
            offset = batch.LastOffset + 1;
        }
    }

    public override string ToString() => name;
}
