using System.Text;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Records;
using Lack = KRaftSharp.Quorum.Metadata.Lack;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A partition of the model that a restore writes.</summary>
internal sealed class TargetLog
{
    private readonly Dictionary<long, List<SourceRecord>> _open = [];

    public long Start { get; set; }

    public long End { get; set; }

    /// <summary>The records as <c>read_uncommitted</c> gives them, with those below the start.</summary>
    public List<SourceRecord> Records { get; } = [];

    /// <summary>The records that a marker has committed, or that belong to no transaction.</summary>
    public HashSet<SourceRecord> Committed { get; } = [];

    public IEnumerable<SourceRecord> Visible => Records.Where(one => one.Offset >= Start && Committed.Contains(one));

    public void Append(RecordBatchView batch)
    {
        using RecordReader reader = new(batch);
        while (reader.MoveNext())
        {
            RecordView view = reader.Current;
            if (batch.IsControl)
            {
                ControlRecords.TryReadKey(view.Key, out ControlRecordType type);
                _open.Remove(batch.ProducerId, out List<SourceRecord>? ended);
                Committed.UnionWith(type == ControlRecordType.Commit ? ended ?? [] : []);
                continue;
            }

            Records.Add(new SourceRecord(
                view.Offset, view.Timestamp, Encoding.UTF8.GetString(view.Key),
                view.HasValue ? Encoding.UTF8.GetString(view.Value) : null));
            if (batch.IsTransactional)
            {
                _open.TryAdd(batch.ProducerId, []);
                _open[batch.ProducerId].Add(Records[^1]);
            }
            else
            {
                Committed.Add(Records[^1]);
            }
        }

        End = batch.NextOffset;
    }
}

/// <summary>A model of an empty cluster as the target of a restore.</summary>
internal sealed class TargetCluster(bool keepsOffsets) : IRestoreTarget
{
    private readonly Dictionary<string, string?> _owners = [];

    public bool KeepsOffsets => keepsOffsets;

    /// <summary>Runs before and after each change. It throws to kill the tool.</summary>
    public Action OnChange { get; set; } = () => { };

    /// <summary>False for a backup whose batches a fuzzer has changed.</summary>
    public bool ChecksBatches { get; init; } = true;

    public Dictionary<TopicPartition, TargetLog> Logs { get; } = [];

    public List<NewTopic> Topics { get; } = [];

    public Dictionary<TopicPartition, OffsetAndMetadata> Offsets { get; } = [];

    public (AclBinding[] Acls, SavedQuota[] Quotas) Rights { get; private set; } = ([], []);

    /// <summary>The gaps that the last plan has found in the backup.</summary>
    public IReadOnlyList<PlanItem> Gaps { get; private set; } = [];

    public bool IsFinished => _owners.Count > 0 && _owners.Values.All(owner => owner is null);

    public Task<IReadOnlyCollection<string>> ListTopicsAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyCollection<string>>([.. _owners.Keys]);

    public Task<IReadOnlyCollection<string>> ListUnfinishedAsync(string id, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyCollection<string>>([.. _owners.Keys.Where(topic => _owners[topic] == id)]);

    public Task<Destination> DescribeAsync(
        Original original, IReadOnlySet<string> others, CancellationToken cancellation)
    {
        Gaps = original.Gaps;
        return Task.FromResult(new Destination { Replicas = 1, OtherTopics = others });
    }

    public Task<string?> TrySetAsync(
        ConfigResource owner, Dictionary<string, string> configs, CancellationToken cancellation) =>
        Task.FromResult<string?>(null);

    public Task<AcceptedTopics> CheckAsync(
        string id, IReadOnlyList<NewTopic> topics, bool hasAcls, CancellationToken cancellation) =>
        Task.FromResult(new AcceptedTopics(topics, []));

    public async Task BeginAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation)
    {
        foreach (NewTopic topic in topics.Where(topic => _owners.GetValueOrDefault(topic.Name) != id))
        {
            await ChangeAsync(() =>
            {
                _owners.Add(topic.Name, id);
                Topics.Add(topic);
                Enumerable.Range(0, topic.Partitions).ToList().ForEach(i => Logs.Add(new(topic.Name, i), new()));
            });
        }
    }

    public Task<long?> ReadEndAsync(TopicPartition partition, long start, CancellationToken cancellation)
    {
        TargetLog log = Logs[partition];
        (log.Start, log.End) = (start, Math.Max(start, log.End));
        return Task.FromResult<long?>(log.End);
    }

    public async Task<long> AppendAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation)
    {
        TargetLog log = Logs[partition];
        Assert.True(_owners[partition.Topic] is not null && end == log.End, "an append continues a closed log");
        await ChangeAsync(() =>
        {
            if (!keepsOffsets)
            {
                RecordBatchMutator.SetBaseOffset(batches.Span, end);
            }

            foreach (RecordBatchView batch in new RecordBatchEnumerator(batches.Span))
            {
                Assert.True(!ChecksBatches || batch.IsCrcValid(), "a batch has its checksum");
                if (batch.NextOffset > log.End)
                {
                    log.Append(batch);
                }
            }
        });
        return log.End;
    }

    public async Task<bool> TryCommitAsync(
        SavedGroup group, Dictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation)
    {
        await ChangeAsync(() => offsets.ToList().ForEach(one => Offsets[one.Key] = one.Value));
        return true;
    }

    public Task AddRightsAsync(AclBinding[] acls, SavedQuota[] quotas, CancellationToken cancellation) =>
        ChangeAsync(() => Rights = (acls, quotas));

    public Task FinishAsync(
        string id, IReadOnlyList<NewTopic> topics, ILookup<string, Lack> lacks, CancellationToken cancellation) =>
        ChangeAsync(() => topics.ToList().ForEach(topic => _owners[topic.Name] = null));

    /// <summary>Returns all that a client could see, as text.</summary>
    public override string ToString() => string.Join('\n', (IEnumerable<string>)
    [
        .. Topics.Select(topic => $"{topic.Name} {string.Join(' ', topic.Configs)}"),
        .. Logs.Select(log => $"{log.Key} {log.Value.Start}..{log.Value.End}"
            + $" {Offsets.GetValueOrDefault(log.Key).Offset} '{Offsets.GetValueOrDefault(log.Key).Metadata}':"
            + string.Concat(log.Value.Visible.Select(one => $" {one.Offset}@{one.Timestamp}:{one.Key}={one.Value}"))),
        .. Rights.Acls.Select(acl => $"{acl.Principal} {acl.Permission:D} {acl.Operation:D} {acl.ResourceName}"),
        .. Rights.Quotas.Select(quota => $"{string.Join(',', quota.Entity.Keys)} {quota.Key} {quota.Value}"),
    ]);

    private Task ChangeAsync(Action change)
    {
        OnChange();
        change();
        OnChange();
        return Task.CompletedTask;
    }
}
