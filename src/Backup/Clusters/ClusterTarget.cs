using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using Lack = KRaftSharp.Quorum.Metadata.Lack;
using TieredTopics = KRaftSharp.Quorum.Configs.TieredTopics;

namespace KRaftSharp.Backup.Clusters;

/// <summary>The steps of a restore that are the same in every Kafka cluster: checks, group offsets, ACLs and quotas.
/// <see cref="SameOffsetsTarget"/> and <see cref="NewOffsetsTarget"/> add the two ways to write records.</summary>
internal abstract class ClusterTarget(ClusterLink link) : IRestoreTarget
{
    // A controller takes up to 10,000 records for one request.
    private const int MaxRecords = 9000;

    private readonly UploadPace _pace = new(cancellation => ReadRoomAsync(link, cancellation), link.Services);
    private HashSet<string> _tiered = [];

    public abstract bool KeepsOffsets { get; }

    protected ClusterLink Link => link;

    public async Task<IReadOnlyCollection<string>> ListTopicsAsync(CancellationToken cancellation) =>
        [.. (await link.ListTopicsAsync(cancellation)).Select(topic => topic.Name)];

    public abstract Task<IReadOnlyCollection<string>> ListUnfinishedAsync(string id, CancellationToken cancellation);

    public Task<Destination> DescribeAsync(
        Original original, IReadOnlySet<string> others, CancellationToken cancellation) =>
        new TargetSurvey(link, cancellation).ReadAsync(original, others);

    public virtual async Task<AcceptedTopics> CheckAsync(
        string id, IReadOnlyList<NewTopic> topics, bool hasAcls, CancellationToken cancellation)
    {
        if (hasAcls)
        {
            Outcome trial = await link.TryAsync(
                () => link.Admin.Acls.DescribeAsync(new AclFilter { Host = "*" }, cancellation), cancellation);
            ClusterLink.ThrowIfFailed("--acls", trial.Error, trial.Message);
        }

        foreach (List<NewTopic> some in await MissingAsync(id, topics, cancellation))
        {
            await link.RetryAsync(
                async () =>
                {
                    foreach ((string name, Outcome<CreatedTopic> check) in
                        await link.Admin.Topics.CreateAsync(some, validateOnly: true, cancellation))
                    {
                        ClusterLink.ThrowIfFailed($"topic {name}", check.Error, check.Message);
                    }
                },
                cancellation);
        }

        return new(topics, []);
    }

    public Task BeginAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation)
    {
        _tiered = [.. topics.Where(topic => TieredTopics.IsEnabled(topic.Configs)).Select(topic => topic.Name)];
        return CreateMissingAsync(id, topics, cancellation);
    }

    public abstract Task<long?> ReadEndAsync(TopicPartition partition, long start, CancellationToken cancellation);

    public async Task<long> AppendAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation)
    {
        if (!batches.IsEmpty && _tiered.Contains(partition.Topic))
        {
            await _pace.WaitAsync(batches.Length, cancellation);
        }

        return await WriteAsync(partition, start, end, batches, cancellation);
    }

    public Task<bool> TryCommitAsync(
        SavedGroup group, Dictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation) =>
        link.RetryAsync(
            async () =>
            {
                var results = group.IsShare
                    ? await link.Admin.ShareGroups.AlterOffsetsAsync(
                        group.Id, offsets.ToDictionary(one => one.Key, one => one.Value.Offset), cancellation)
                    : await link.Admin.Groups.AlterOffsetsAsync(group.Id, offsets, cancellation);
                foreach (Outcome result in results.Values)
                {
                    if (result.Error is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration
                        or ErrorCode.RebalanceInProgress or ErrorCode.StaleMemberEpoch or ErrorCode.GroupIdNotFound
                        or ErrorCode.NonEmptyGroup or ErrorCode.UnsupportedVersion)
                    {
                        return false;
                    }

                    ClusterLink.ThrowIfFailed($"group {group.Id}", result.Error, result.Message);
                }

                return true;
            },
            cancellation);

    public async Task<string?> TrySetAsync(
        ConfigResource owner, Dictionary<string, string> configs, CancellationToken cancellation)
    {
        try
        {
            IEnumerable<ConfigChange> changes = configs.Select(one => ConfigChange.Set(one.Key, one.Value));
            await link.RetryAsync(
                () => link.Admin.Configs.AlterAsync(owner, changes, false, cancellation), cancellation);
            return null;
        }
        catch (KafkaException error) when (!ErrorCodes.IsRetriable(error.Code))
        {
            return error.Message;
        }
    }

    public Task AddRightsAsync(AclBinding[] acls, SavedQuota[] quotas, CancellationToken cancellation) =>
        link.RetryAsync(() => ClusterRights.AddAsync(link.Admin, acls, quotas, cancellation), cancellation);

    public abstract Task FinishAsync(
        string id, IReadOnlyList<NewTopic> topics, ILookup<string, Lack> lacks, CancellationToken cancellation);

    /// <inheritdoc cref="BeginAsync"/>
    protected abstract Task CreateMissingAsync(
        string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation);

    /// <inheritdoc cref="AppendAsync"/>
    protected abstract Task<long> WriteAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation);

    /// <summary>Returns the topics that the restore has not created yet, in groups that one request can create.
    /// </summary>
    protected async Task<List<List<NewTopic>>> MissingAsync(
        string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation)
    {
        HashSet<string> created = [.. await ListUnfinishedAsync(id, cancellation)];
        List<List<NewTopic>> requests = [];
        int records = MaxRecords;
        foreach (NewTopic topic in topics.Where(topic => !created.Contains(topic.Name)))
        {
            // Creating a topic takes one metadata record for each partition and each config. The eight spare records
            // are for the topic itself, and for the mark or the temporary configs that it has during the restore.
            int needed = topic.Partitions + topic.Configs.Count + 8;
            if (records + needed > MaxRecords)
            {
                requests.Add([]);
                records = 0;
            }

            requests[^1].Add(topic);
            records += needed;
        }

        return requests;
    }

    private static async Task<Dictionary<string, long>> ReadRoomAsync(ClusterLink link, CancellationToken cancellation)
    {
        // If the cluster refuses to describe its disks, the plan has already said so, and the restore does not pause.
        var disks = await link.TryAsync(new TargetSurvey(link, cancellation).DisksAsync, cancellation);
        return (disks.IsOk ? disks.Value : []).Where(disk => disk.Value.UsableBytes >= 0).ToDictionary(
            disk => $"{disk.Key.Path} of broker {disk.Key.Broker}", disk => DiskRoom.FreeOf(disk.Value));
    }
}
