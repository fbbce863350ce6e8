using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Backup.Restoring;

namespace KRaftSharp.Server.Backup.Clusters;

/// <summary>The steps of a restore that are the same in every Kafka cluster.</summary>
internal abstract class ClusterTarget(ClusterLink link) : IRestoreTarget
{
    // A controller takes up to 10,000 records for one request.
    private const int MaxRecords = 9000;

    public abstract bool KeepsOffsets { get; }

    protected ClusterLink Link => link;

    public async Task<IReadOnlyCollection<string>> ListTopicsAsync(CancellationToken cancellation) =>
        [.. (await link.ListTopicsAsync(cancellation)).Select(topic => topic.Name)];

    public abstract Task<IReadOnlyCollection<string>> ListUnfinishedAsync(string id, CancellationToken cancellation);

    public async Task<int> CheckAsync(
        string id, IReadOnlyList<NewTopic> topics, bool hasAcls, CancellationToken cancellation)
    {
        if (hasAcls)
        {
            await link.RetryAsync(
                () => link.Admin.Acls.DescribeAsync(new AclFilter { Host = "*" }, cancellation), cancellation);
        }

        int replicas = -1;
        foreach (List<NewTopic> some in await MissingAsync(id, topics, cancellation))
        {
            await link.RetryAsync(
                async () =>
                {
                    foreach ((string name, Outcome<CreatedTopic> check) in
                        await link.Admin.Topics.CreateAsync(some, validateOnly: true, cancellation))
                    {
                        ClusterLink.ThrowIfFailed($"topic {name}", check.Error, check.Message);
                        replicas = check.Value.ReplicationFactor;
                    }
                },
                cancellation);
        }

        return replicas;
    }

    public abstract Task BeginAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation);

    public abstract Task<long?> ReadEndAsync(TopicPartition partition, long start, CancellationToken cancellation);

    public abstract Task<long> AppendAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation);

    public Task<bool> TryCommitAsync(
        string group, Dictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation) =>
        link.RetryAsync(
            async () =>
            {
                var results = await link.Admin.Groups.AlterOffsetsAsync(group, offsets, cancellation);
                foreach (Outcome result in results.Values)
                {
                    if (result.Error is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration
                        or ErrorCode.RebalanceInProgress or ErrorCode.StaleMemberEpoch or ErrorCode.GroupIdNotFound)
                    {
                        return false;
                    }

                    ClusterLink.ThrowIfFailed($"group {group}", result.Error, result.Message);
                }

                return true;
            },
            cancellation);

    public Task AddRightsAsync(SavedAcl[] acls, SavedQuota[] quotas, CancellationToken cancellation) =>
        link.RetryAsync(() => ClusterRights.AddAsync(link.Admin, acls, quotas, cancellation), cancellation);

    public abstract Task FinishAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation);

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
            // The spare records are for the topic, and for its mark or its configs during the restore.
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
}
