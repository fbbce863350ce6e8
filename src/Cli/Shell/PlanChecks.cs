using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli;

/// <summary>
/// Makes a dry run fail where the brokers would reject the real run, for requests that have no validate-only mode. To
/// check permissions, it asks the brokers for the caller's authorized operations (KIP-430).
/// </summary>
internal sealed class PlanChecks(KafkaAdmin admin, CancellationToken cancellation)
{
    private const int NotReported = int.MinValue;

    private AdminCalls Calls => admin.Users.Calls;

    public Task RequireAlterClusterAsync() => RequireAsync(
        Calls.AnyAsync(
            new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true },
            (DescribeClusterResponse response) => Outcome.Of(response.ClusterAuthorizedOperations), cancellation),
        AclOperation.Alter, "the cluster", ErrorCode.ClusterAuthorizationFailed);

    public Task RequireOnTopicAsync(string topic, AclOperation operation) => RequireAsync(
        Calls.AnyAsync(
            new MetadataRequest
            {
                Topics = [new() { Name = topic }],
                AllowAutoTopicCreation = false,
                IncludeTopicAuthorizedOperations = true,
            },
            (MetadataResponse response) => First(response.Topics.Select(one => one.TopicAuthorizedOperations)),
            cancellation),
        operation, $"topic '{topic}'", ErrorCode.TopicAuthorizationFailed);

    /// <summary>Requires that the offsets of a group can be changed: it has no members, and the caller may read it.
    /// </summary>
    public async Task RequireEmptyGroupAsync(string id)
    {
        if ((await admin.Groups.ListAvailableAsync(cancellation: cancellation)).FirstOrDefault(one => one.Id == id)
            is not { } group)
        {
            return;
        }

        await RequireAsync(RightsAsync(group), AclOperation.Read, $"group '{id}'", ErrorCode.GroupAuthorizationFailed);
        if (group.State is not ("" or "Empty" or "Dead"))
        {
            throw new ToolException(
                $"the offsets of group '{id}' cannot be changed while it has members",
                $"stop them first: 'kraftsharp groups describe {id}' shows them", ErrorCode.NonEmptyGroup);
        }
    }

    /// <summary>Returns the results that a deletion of topics would have, as far as the caller may see.</summary>
    public async Task<IReadOnlyDictionary<string, Outcome>> TryDeletionsAsync(string[] topics)
    {
        const string Switch = "delete.topic.enable";
        var found = await admin.Topics.DescribeAsync(topics, cancellation);
        ConfigResource[] broker = [.. (await Calls.BrokerIdsAsync(cancellation)).Take(1).Select(ConfigResource.Broker)];
        var configs = await admin.Configs.DescribeAsync(
            [.. broker, .. found.Where(one => one.Value.IsOk).Select(one => ConfigResource.Topic(one.Key))],
            new ConfigDetail { Keys = [Switch, TopicConfigs.DeletionProtection] }, cancellation);
        Dictionary<string, Outcome> results = [];
        foreach (string topic in topics.Distinct())
        {
            try
            {
                found[topic].ThrowIfFailed();
                await RequireOnTopicAsync(topic, AclOperation.Delete);
                bool isProtected = Has(ConfigResource.Topic(topic), TopicConfigs.DeletionProtection, "true");
                results[topic] = (broker.Any(one => Has(one, Switch, "false")), isProtected) switch
                {
                    (true, _) => new(ErrorCode.TopicDeletionDisabled, $"{Switch} is false"),
                    (_, true) => new(ErrorCode.PolicyViolation, $"{TopicConfigs.DeletionProtection} is true"),
                    _ => Outcome.Ok,
                };
            }
            catch (KafkaException error)
            {
                results[topic] = new(error.Code, error.Message);
            }
        }

        return results;

        bool Has(ConfigResource resource, string key, string value) => configs[resource] is { IsOk: true } entries
            && entries.Value.Any(one => one.Name == key && value.Equals(one.Value, StringComparison.OrdinalIgnoreCase));
    }

    private static Outcome<int> First(IEnumerable<int> rights) => Outcome.Of(rights.FirstOrDefault(NotReported));

    /// <param name="rights">A bit for each allowed operation.</param>
    private static async Task RequireAsync(Task<int> rights, AclOperation operation, string resource, ErrorCode denied)
    {
        int allowed;
        try
        {
            allowed = await rights;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return;
        }

        if (allowed != NotReported && (allowed & (1 << (int)operation)) == 0)
        {
            throw new KafkaException(
                denied, $"the real run needs {operation.ToString().ToUpperInvariant()} on {resource}");
        }
    }

    private Task<int> RightsAsync(GroupListing group)
    {
        return group.Type switch
        {
            GroupType.Consumer => AskAsync(
                new ConsumerGroupDescribeRequest { GroupIds = [group.Id], IncludeAuthorizedOperations = true },
                (ConsumerGroupDescribeResponse found) => First(found.Groups.Select(one => one.AuthorizedOperations))),
            GroupType.Share => AskAsync(
                new ShareGroupDescribeRequest { GroupIds = [group.Id], IncludeAuthorizedOperations = true },
                (ShareGroupDescribeResponse found) => First(found.Groups.Select(one => one.AuthorizedOperations))),
            GroupType.Streams => AskAsync(
                new StreamsGroupDescribeRequest { GroupIds = [group.Id], IncludeAuthorizedOperations = true },
                (StreamsGroupDescribeResponse found) => First(found.Groups.Select(one => one.AuthorizedOperations))),
            _ => AskAsync(
                new DescribeGroupsRequest { Groups = [group.Id], IncludeAuthorizedOperations = true },
                (DescribeGroupsResponse found) => First(found.Groups.Select(one => one.AuthorizedOperations))),
        };

        Task<int> AskAsync<TResponse>(IApiMessage request, Func<TResponse, Outcome<int>> read)
            where TResponse : class, IApiMessage =>
            Calls.CoordinatorAsync(CoordinatorKind.Group, group.Id, request, read, cancellation);
    }
}
