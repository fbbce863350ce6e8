using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>An in-memory history of the newest committed metadata records.</summary>
/// <remarks>Written on the quorum's strand, read on any thread.</remarks>
internal sealed class MetadataTail : IQuorumListener
{
    /// <summary>A larger entry is left out, so that it does not push out all others.</summary>
    public const long MaxEntryBytes = 256 * 1024;

    private readonly Lock _lock = new();
    private readonly NewestItems<MetadataEntry> _decisions = new(20_000, MaxBytes);

    // NoOp records arrive twice a second. Their own queue keeps them from evicting real changes.
    private readonly NewestItems<MetadataEntry> _idle = new(1000, MaxBytes);

    /// <summary>The memory limit of the history.</summary>
    public static long MaxBytes { get; } = Math.Min(16 * 1024 * 1024, BytePool.HeapLimitBytes / 32);

    /// <summary>Called with committed entries once they are readable. Runs on the quorum's strand and must not
    /// block.</summary>
    public Action<IReadOnlyList<MetadataEntry>>? Committed { get; set; }

    /// <summary>Called when the quorum's leader or epoch changes.</summary>
    public Action<LeaderAndEpoch>? LeaderChanged { get; set; }

    public void HandleCommit(IReadOnlyList<CommittedBatch> batches)
    {
        List<MetadataEntry> entries = [];
        foreach (CommittedBatch batch in batches)
        {
            for (int i = 0; i < batch.Records.Count; i++)
            {
                entries.Add(new MetadataEntry(
                    batch.BaseOffset + i, batch.Epoch, batch.AppendTimestampMs, batch.Records[i]));
            }
        }

        entries.RemoveAll(static entry => entry.Bytes > MaxEntryBytes);
        lock (_lock)
        {
            foreach (MetadataEntry entry in entries)
            {
                (entry.Record is NoOpRecord ? _idle : _decisions).Add(entry, entry.Bytes);
            }
        }

        if (entries.Count > 0)
        {
            Committed?.Invoke(entries);
        }
    }

    public void HandleLoadSnapshot(ISnapshotReader reader) => reader.Dispose();

    public void HandleLeaderChange(LeaderAndEpoch leader) => LeaderChanged?.Invoke(leader);

    /// <summary>Returns the retained entries from an offset, oldest first.</summary>
    /// <param name="onlyDecisions">True to omit NoOp records.</param>
    /// <param name="types">The record types to include; empty for all.</param>
    public IReadOnlyList<MetadataEntry> From(long offset, int max, bool onlyDecisions, IReadOnlyList<string> types) =>
        [.. Read(onlyDecisions, types).Where(entry => entry.Offset >= offset).Take(max)];

    /// <summary>Returns the newest entries, oldest first.</summary>
    /// <inheritdoc cref="From"/>
    public IReadOnlyList<MetadataEntry> Last(int max, bool onlyDecisions, IReadOnlyList<string> types) =>
        [.. Read(onlyDecisions, types).TakeLast(max)];

    /// <summary>Returns the retained records of one partition.</summary>
    public IReadOnlyList<MetadataEntry> HistoryOf(Uuid topicId, int partition) =>
    [
        .. Read(onlyDecisions: true, types: []).Where(entry => entry.Record switch
        {
            PartitionRecord record => record.TopicId == topicId && record.PartitionId == partition,
            PartitionChangeRecord change => change.TopicId == topicId && change.PartitionId == partition,
            _ => false,
        }),
    ];

    /// <summary>Returns the newest retained records of a topic, without those of a deleted topic that had the same
    /// name.</summary>
    public IReadOnlyList<MetadataEntry> HistoryOf(TopicImage topic, int max)
    {
        List<MetadataEntry> entries = [.. Read(onlyDecisions: true, types: []).Where(entry => entry.Record switch
        {
            TopicRecord record => record.TopicId == topic.Id,
            PartitionRecord record => record.TopicId == topic.Id,
            PartitionChangeRecord change => change.TopicId == topic.Id,
            ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Topic } config => config.ResourceName == topic.Name,
            _ => false,
        })];
        return [.. entries.Skip(entries.FindIndex(entry => entry.Record is TopicRecord)).TakeLast(max)];
    }

    private IEnumerable<MetadataEntry> Read(bool onlyDecisions, IReadOnlyList<string> types)
    {
        lock (_lock)
        {
            List<MetadataEntry> found = [.. _decisions.Items];
            if (!onlyDecisions)
            {
                found.AddRange(_idle.Items);
                found.Sort((one, other) => one.Offset.CompareTo(other.Offset));
            }

            return types.Count == 0 ? found : found.Where(entry => types.Contains(entry.Type));
        }
    }
}
