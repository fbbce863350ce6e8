using KRaftSharp.Broker.Coordination;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>A copy of a group to which the records of one decision are applied before they are written.</summary>
/// <remarks>The real group changes only when records are replayed after their append, which can fail. But the later
/// steps of one heartbeat need the results of the earlier ones: the assignor must see the member that has just joined.
/// So each step adds its records here, and the next step reads the copy.</remarks>
/// <param name="before">Records to write first, which the group already reflects.</param>
internal sealed class ConsumerDraft(ConsumerGroup group, IEnumerable<CoordinatorRecord>? before = null)
{
    public ConsumerGroup Group { get; } = group.Copy();

    public List<CoordinatorRecord> Records { get; } = [.. before ?? []];

    public void Add(CoordinatorRecord record)
    {
        Records.Add(record);
        ConsumerRecords.Replay(Group, record.Key, record.Value);
    }

    public void Add(IEnumerable<CoordinatorRecord> records)
    {
        foreach (CoordinatorRecord record in records)
        {
            Add(record);
        }
    }
}
