using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Registry;
using KRaftSharp.Registry.State;
using KRaftSharp.Registry.Storage;
using EffectiveConfigs = KRaftSharp.Quorum.Configs.EffectiveConfigs;
using TieringKeys = KRaftSharp.Quorum.Configs.TieringKeys;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The requests of a mirror to this cluster, as this broker. A call makes one attempt, because the next round
/// is the retry.</summary>
/// <remarks>Calls throw <see cref="MirrorException"/> if they fail as a whole.</remarks>
internal sealed class LocalCluster(KafkaNode node)
{
    private const int ItemsPerRequest = 1000;
    private const int ResourcesPerRequest = 100;

    private readonly BrokerRequests _brokers = new(node.Peers, "mirror-sync", TimeSpan.FromSeconds(10));

    public ClusterDefaults Defaults()
    {
        Dictionary<string, string> broker = new EffectiveConfigs(node.Config.Properties, node.Config.NodeId)
            .Broker(node.Image.Configs).Where(entry => entry.Value is not null)
            .ToDictionary(entry => entry.Name, entry => entry.Value!);
        return new ClusterDefaults(broker, broker[TieringKeys.Enable] == "true");
    }

    /// <summary>Returns the facts that decide the replicas and the configs of a copy.</summary>
    public async Task<Destination> DescribeAsync()
    {
        TopicDefaults defaults = new(node.Config, node.Peers);
        int factor = await defaults.ReplicasAsync();
        Dictionary<string, int> replicas = node.Image.Topics.ById.Values
            .ToDictionary(topic => topic.Name, topic => topic.Partitions.Values.Min(one => one.Replicas.Length));
        replicas.TryAdd(SchemasTopic.Name, defaults.SchemaReplicasFor(factor));
        return new Destination
        {
            Defaults = Defaults(),
            Replicas = factor,
            MaxReplicas = node.Image.Cluster.Brokers.Values.Count(broker => broker.IsActive && broker.TakesReplicas),
            TopicReplicas = replicas,
        };
    }

    /// <summary>Returns the error of each topic or group whose changes were rejected.</summary>
    public async Task<List<(string Name, string Error)>> AlterConfigsAsync(
        IEnumerable<(ConfigResource Resource, List<ConfigChange> Changes)> resources)
    {
        List<(string, string)> errors = [];
        foreach (var some in resources.Select(one => (one.Resource, one.Changes.AsEnumerable()))
            .Chunk(ResourcesPerRequest))
        {
            var response = await CallAsync<IncrementalAlterConfigsResponse>(
                node.Config.NodeId, ConfigAdmin.AlterRequest(some, validateOnly: false));
            errors.AddRange(response.Responses.Where(result => result.ErrorCode != ErrorCode.None)
                .Select(result => (result.ResourceName, new Outcome(result.ErrorCode, result.ErrorMessage).Text)));
        }

        return errors;
    }

    public async Task<List<GroupListing>> GroupsAsync()
    {
        ListGroupsResponse[] responses = await CallAllAsync<ListGroupsResponse>(new ListGroupsRequest());
        Array.ForEach(responses, response => Check("list the groups", new Outcome(response.ErrorCode, null)));
        if (node.Image.Topics.TryGet(TopicNames.ConsumerOffsets, out var offsets))
        {
            Check("list the groups", Coordinators.Check(
                offsets.Name, offsets.Partitions.Where(one => !one.Value.HasLeader).Select(one => one.Key)));
        }

        return Coordinators.Join(
            responses.Select(response => GroupRequests.Listings(response, brokerId: -1)), group => group.Id);
    }

    public async Task<List<LogDirDescription>> DisksAsync()
    {
        var responses = await CallAllAsync<DescribeLogDirsResponse>(new DescribeLogDirsRequest { Topics = null });
        Array.ForEach(responses, response => Check("read the disks", new Outcome(response.ErrorCode, null)));
        return [.. responses.SelectMany(response => response.Results).Select(LogAdmin.Dir)];
    }

    public async Task<SchemaIds> SchemasAsync()
    {
        (ISchemaLog log, SchemaIds ids, SchemaPage? page) = (node.OpenSchemas(), new(), null);
        try
        {
            do
            {
                page = await log.ReadAsync(page?.TopicId ?? "", page?.NextOffset ?? 0);
                ids = page.IsRestart ? new() : ids;
                ids.Add(page.Records);
            }
            while (page.NextOffset < page.HighWatermark);
            return ids;
        }
        catch (Exception error) when (error is IOException or RegistryException)
        {
            throw new MirrorException(
                error is IOException ? ErrorCode.LeaderNotAvailable : ErrorCode.InvalidRecord,
                $"Cannot read the topic _schemas in this cluster: {error.Message}");
        }
    }

    public async Task<Dictionary<string, int>> FindCoordinatorsAsync(IEnumerable<string> groups)
    {
        Dictionary<string, int> coordinators = [];
        foreach (string[] some in groups.Chunk(ItemsPerRequest))
        {
            var response = await CallAsync<FindCoordinatorResponse>(
                node.Config.NodeId, new FindCoordinatorRequest { CoordinatorKeys = [.. some] });
            foreach (FindCoordinatorResponse.Coordinator found in response.Coordinators)
            {
                Check($"find the coordinator of group {found.Key}", new Outcome(found.ErrorCode, found.ErrorMessage));
                coordinators[found.Key] = found.NodeId;
            }
        }

        return coordinators;
    }

    /// <summary>Returns the offsets of groups. A group that its coordinator cannot serve has none.</summary>
    public async Task<Dictionary<string, Dictionary<TopicPartition, OffsetAndMetadata>>> CommittedAsync(
        Dictionary<string, int> coordinators)
    {
        Dictionary<string, Dictionary<TopicPartition, OffsetAndMetadata>> offsets = [];
        foreach (IGrouping<int, string> groups in coordinators.GroupBy(one => one.Value, one => one.Key))
        {
            foreach (string[] some in groups.Chunk(ItemsPerRequest))
            {
                var response = await CallAsync<OffsetFetchResponse>(
                    groups.Key, OffsetRequests.FetchAll(some), OffsetRequests.ManyGroups.Highest);
                Array.ForEach(some, id => offsets[id] = new(FetchedOffsets.Of(response, id)!.Committed()));
            }
        }

        return offsets;
    }

    /// <summary>Returns the high watermarks of the partitions whose leader responds.</summary>
    public async Task<Dictionary<TopicPartition, long>> EndsAsync(IEnumerable<TopicPartition> partitions)
    {
        ListOffsetsResponse?[] responses = await Task.WhenAll(partitions
            .GroupBy(one => node.Image.Topics.Partition(one.Topic, one.Partition)?.Leader ?? -1)
            .Select(led => _brokers.SendAsync<ListOffsetsResponse>(
                led.Key,
                PeerMessages.ListOffsets(led.Select(one => (one.Topic, one.Partition)), PeerMessages.Latest))));
        return responses.SelectMany(PeerMessages.OffsetsOf).Where(one => one.Error == ErrorCode.None)
            .ToDictionary(one => new TopicPartition(one.Topic, one.Partition), one => one.Offset);
    }

    /// <summary>Commits offsets as copies. Returns the first error.</summary>
    public async Task<ErrorCode> CommitAsync(
        string group, int coordinator, KeyValuePair<TopicPartition, OffsetAndMetadata>[] offsets)
    {
        if (offsets.Length == 0)
        {
            return ErrorCode.None;
        }

        OffsetCommitRequest request = OffsetRequests.Commit(group, offsets);
        request.UnknownTags = OwnMessages.OffsetCopy.ToFields(true);
        var response =
            await _brokers.SendAsync<OffsetCommitResponse>(coordinator, request, OffsetRequests.ByTopicName.Highest);
        return response is null ? ErrorCode.NetworkException : OffsetRequests.FirstError(response);
    }

    public async Task<IReadOnlyList<AclBinding>> AclsAsync()
    {
        Outcome<IReadOnlyList<AclBinding>> acls = AclMessages.Read(
            await CallAsync<DescribeAclsResponse>(node.Config.NodeId, AclMessages.Describe(new AclFilter())));
        Check("read the ACLs", acls);
        return acls.Value;
    }

    /// <summary>Creates the ACLs that are valid, also if it throws for another.</summary>
    public async Task CreateAclsAsync(IEnumerable<AclBinding> acls)
    {
        List<(AclBinding Acl, CreateAclsResponse.AclCreationResult Result)> results = [];
        foreach (AclBinding[] some in acls.Chunk(ItemsPerRequest))
        {
            results.AddRange(
                some.Zip((await CallAsync<CreateAclsResponse>(node.Config.NodeId, AclMessages.Create(some))).Results));
        }

        results.ForEach(one => Check(
            $"create an ACL of {one.Acl.Principal} for {one.Acl.ResourceName}",
            new Outcome(one.Result.ErrorCode, one.Result.ErrorMessage)));
    }

    public async Task DeleteAclsAsync(IEnumerable<AclBinding> acls)
    {
        foreach (AclFilter[] some in acls.Select(AclFilter.Of).Chunk(ItemsPerRequest))
        {
            var response = await CallAsync<DeleteAclsResponse>(node.Config.NodeId, AclMessages.Delete(some));
            response.FilterResults.ForEach(result => Check("delete an ACL", AclMessages.Read(result)));
        }
    }

    public static void Check(string purpose, Outcome result)
    {
        if (!result.IsOk)
        {
            throw new MirrorException(
                result.Error,
                $"Cannot {purpose} in this cluster: {result.Text.TrimEnd('.')} ({ErrorCodes.KafkaName(result.Error)})");
        }
    }

    private Task<T[]> CallAllAsync<T>(IApiMessage request)
        where T : class, IApiMessage => Task.WhenAll(node.Image.Cluster.Brokers.Values.Where(broker => broker.IsActive)
        .Select(broker => CallAsync<T>(broker.Id, request)));

    public async Task<T> CallAsync<T>(int broker, IApiMessage request, short maxVersion = short.MaxValue)
        where T : class, IApiMessage => await _brokers.SendAsync<T>(broker, request, maxVersion)
        ?? throw new MirrorException(ErrorCode.NetworkException, $"Broker {broker} of this cluster does not respond");
}
