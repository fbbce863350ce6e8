using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Stories;

/// <summary>Adds the partitions to the story: their leaders, ISRs and truncations, and a record that was lost.
/// </summary>
/// <remarks>Only the end of a run shows which record is lost. So a verbose run remembers for each record when it was
/// acknowledged, and which nodes had it then.</remarks>
internal sealed class PartitionNarrator(SimWorld world)
{
    private readonly Dictionary<(Uuid TopicId, int Index), PartitionRegistration> _known = [];
    private readonly Dictionary<(PartitionId Partition, string Value), SortedSet<int>> _holders = [];
    private readonly Dictionary<Sent, StoryEvent> _acknowledgements = [];

    /// <param name="image">Newer than all earlier images.</param>
    public void Observe(MetadataImage image)
    {
        foreach (TopicImage topic in image.Topics.ById.Values)
        {
            world.Story.TopicNames[topic.Id] = topic.Name;
            foreach ((int index, PartitionRegistration now) in topic.Partitions)
            {
                TellChange($"{topic.Name}-{index}", _known.GetValueOrDefault((topic.Id, index)), now);
                _known[(topic.Id, index)] = now;
            }
        }
    }

    public void OnTruncated(int nodeId, Partition partition, long fromOffset) => world.Tell(
        StoryEventKind.PartitionChange,
        IdOf(partition).ToString(),
        $"node {nodeId} truncates its log, and drops the records from offset {fromOffset} on");

    public void OnAppended(int nodeId, Partition partition, RecordBatchView batch)
    {
        if (!world.IsVerbose || InternalTopic.Is(partition.TopicPartition.Topic))
        {
            return;
        }

        foreach ((_, string value) in RecordTexts.Of(batch))
        {
            _holders.TryAdd((IdOf(partition), value), []);
            _holders[(IdOf(partition), value)].Add(nodeId);
        }
    }

    /// <summary>Remembers the records outside of transactions that were acknowledged since the last call.</summary>
    public void OnAcknowledged(OperationHistory history)
    {
        if (!world.IsVerbose)
        {
            return;
        }

        foreach (Sent record in history.Sent.Where(record =>
            record is { IsDurable: true, Offset: not null, Transaction: null }
            && !_acknowledgements.ContainsKey(record)))
        {
            SortedSet<int> holders = _holders.GetValueOrDefault((record.Partition, record.Value)) ?? [];
            string where = holders.Count == 1 ? $"only node {holders.Min} has it" : $"nodes {ListOf(holders)} have it";
            _acknowledgements[record] = new StoryEvent(
                world.Scheduler.NowMs,
                StoryEventKind.PartitionChange,
                record.Partition.ToString(),
                $"record {record.Value} at offset {record.Offset} is ACKNOWLEDGED; {where}");
        }
    }

    public void TellLoss(Sent record)
    {
        if (_acknowledgements.TryGetValue(record, out StoryEvent? acknowledgement))
        {
            world.Story.Add(acknowledgement);
        }

        world.Tell(
            StoryEventKind.PartitionChange,
            record.Partition.ToString(),
            $"record {record.Value} is LOST: the leader's log does not have it at offset {record.Offset}");
    }

    private void TellChange(string name, PartitionRegistration? before, PartitionRegistration now)
    {
        if (before is null)
        {
            world.Tell(
                StoryEventKind.PartitionChange,
                name,
                $"created with leader {LeaderOf(now)}, in-sync replicas {ListOf(now.Isr)}");
            return;
        }

        List<string> changes = [];
        if (now.Leader != before.Leader)
        {
            changes.Add($"leader {LeaderOf(before)} -> {LeaderOf(now)}");
        }

        if (!now.Isr.Order().SequenceEqual(before.Isr.Order()))
        {
            changes.Add($"in-sync replicas {ListOf(before.Isr)} -> {ListOf(now.Isr)}");
        }

        if (changes.Count > 0)
        {
            bool isElection = now.Leader != before.Leader && now.Leader >= 0;
            world.Tell(
                isElection ? StoryEventKind.LeaderElection : StoryEventKind.PartitionChange,
                name,
                string.Join(", ", changes));
        }
    }

    private static PartitionId IdOf(Partition partition) =>
        new(partition.TopicPartition.Topic, partition.TopicPartition.Partition);

    private static string LeaderOf(PartitionRegistration partition) =>
        partition.Leader < 0 ? "none" : $"{partition.Leader}";

    private static string ListOf(IEnumerable<int> nodeIds) => $"[{string.Join(',', nodeIds.Order())}]";
}
