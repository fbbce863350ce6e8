using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using Metadata = KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>Checks the change of one HTTP request before it is made. It reads the cluster's state, asks the rules that
/// the CLI uses too for each <see cref="Effect"/>, and then rejects the request or adds warnings to its response.
/// </summary>
internal sealed class ChangeGuards(AdminServices services, AdminCall call)
{
    // The count of a topic's records is given up after this time, so that an unresponsive leader cannot keep the topic
    // from being deleted.
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(3);

    public async Task ReviewDeletionAsync(Metadata.TopicImage topic, Func<string, Task<IEnumerable<string>>> writersOf)
    {
        long? records;
        try
        {
            records = await CountAsync(topic).WaitAsync(CountTimeout, services.Time);
        }
        catch (TimeoutException)
        {
            records = null;
        }

        // Finding the topic's readers needs a description of all groups. That is worth its cost only in a dry run.
        IEnumerable<Effect> use = call.IsDryRun ? await UseOfAsync(topic.Name, writersOf(topic.Name)) : [];
        call.Review([.. TopicEffects.OfDeletion(topic.Name, records), .. use]);
    }

    /// <param name="changes">Changes that the cluster has validated.</param>
    public async Task ReviewAsync(ConfigResource resource, ConfigChange[] changes, DataLoss? loss)
    {
        var current = await Retention().DescribeConfigsAsync(resource.Type, [resource.Name], keys: null);
        call.Review(
        [
            .. ConfigEffects.Of(
                resource, current.GetValueOrDefault(resource.Name), changes, Facts(changes.Select(one => one.Name))),
            .. resource.Type == ConfigResourceType.Topic
                && services.Image.Topics.TryGet(resource.Name, out Metadata.TopicImage? topic)
                ? TopicEffects.OfMinIsr(
                    topic.Name, topic.Partitions.Values.Min(one => one.Replicas.Length),
                    changes.Select(one => (one.Name, one.Value)))
                : [],
            .. ConfigEffects.OfOverrides(resource, changes, BrokersThatSet),
            .. ConfigEffects.Of(loss),
            .. resource.Type == ConfigResourceType.Topic
                ? await OfValidationAsync(
                    resource.Name, ConfigEffects.SetOn(resource, current.GetValueOrDefault(resource.Name)), changes)
                : [],
        ]);
    }

    /// <inheritdoc cref="ValidationEffects.OfChangeAsync"/>
    public Task<Effect[]> OfValidationAsync(
        string topic, IEnumerable<(string, string?)>? stored, IEnumerable<ConfigChange> changes) =>
        ValidationEffects.OfChangeAsync(topic, stored, changes, ValidationTrial.For(services, call).OfConfigsAsync);

    public Task<DataLoss?> EstimateAsync(ConfigResource resource, ConfigChange[] changes) =>
        RetentionChange.EstimateAsync(Retention(), resource, changes, services.Time.GetUtcNow());

    public void ReviewCreation(IReadOnlyCollection<AclBinding> acls) =>
        call.Review(services.Node.Authorizer.IsEnabled ? Acls().OfCreation(acls) : []);

    /// <summary>Returns the warnings.</summary>
    public string[] ReviewRemoval(AclFilter filter)
    {
        Metadata.AclSelector selector = new(
            (sbyte)filter.ResourceType, filter.ResourceName, (sbyte)filter.PatternType, filter.Principal, filter.Host,
            (sbyte)filter.Operation, (sbyte)filter.Permission);
        Dictionary<AclFilter, IReadOnlyList<AclBinding>> matches = new()
        {
            [filter] = [.. services.Image.Acls.Entries.Values.Where(selector.Selects).Select(BindingOf)],
        };
        Effect[] effects = [.. services.Node.Authorizer.IsEnabled ? Acls().OfRemoval(matches) : []];
        call.Review(effects);
        return Array.ConvertAll(effects, effect => effect.Text);
    }

    public void Review(QuotaEntity entity, IReadOnlyDictionary<string, double?> values)
    {
        var stored = services.Image.ClientQuotas.Quotas.GroupBy(one => new QuotaEntity(one.Key.Entity)).ToDictionary(
            same => same.Key,
            IReadOnlyDictionary<string, double> (same) => same.ToDictionary(one => one.Key.Key, one => one.Value));
        QuotaEffects effects = new(Facts(), "a null name, or <default> in the console");
        call.Review(effects.Of(entity, values, stored));
    }

    public void ReviewPassword(string user, bool isNew) =>
        call.Review([.. isNew ? UserEffects.OfCreation(user) : [], .. UserEffects.OfChange(user, Facts())]);

    public void ReviewDeletion(string user, bool keepsOne) =>
        call.Review(UserEffects.OfDeletion(user, keepsOne, Facts()));

    private static AclBinding BindingOf(Metadata.AclEntry acl) =>
        new((AclResourceType)acl.ResourceType, acl.ResourceName, acl.Principal, (AclOperation)acl.Operation)
        {
            PatternType = (AclPatternType)acl.PatternType,
            Host = acl.Host,
            Permission = (AclPermission)acl.PermissionType,
        };

    /// <summary>Returns null if a partition cannot be measured.</summary>
    private async Task<long?> CountAsync(Metadata.TopicImage topic)
    {
        (string, int)[] keys = [.. topic.Partitions.Keys.Select(partition => (topic.Name, partition))];
        var starts = await services.Offsets.ListAsync(keys, OffsetCalls.Earliest);
        var ends = await services.Offsets.ListAsync(starts.Keys, OffsetCalls.Latest);
        return ends.Count < keys.Length ? null : ends.Values.Sum() - starts.Values.Sum();
    }

    private IEnumerable<int> BrokersThatSet(string key) => services.Image.Cluster.Brokers.Keys.Where(
        id => services.Image.Configs.Written(Metadata.ConfigResource.Broker(id)).ContainsKey(key));

    private AclEffects Acls() => new([.. services.Image.Acls.Entries.Values.Select(BindingOf)], Facts());

    private RetentionCalls Retention() => new(services.Kafka, services.Configs, services.Offsets, call.Caller);

    private NodeFacts Facts(params IEnumerable<string> keys) =>
        new LocalFacts(services.Node, services.Logins.Security).For(call.Caller.User, keys);

    private async Task<IEnumerable<Effect>> UseOfAsync(string topic, Task<IEnumerable<string>> writers)
    {
        try
        {
            var users = await Task.WhenAll(ReadersAsync().WaitAsync(CountTimeout, services.Time), writers);
            return TopicEffects.OfUse(topic, users[0], users[1]);
        }
        catch (Exception error) when (error is AdminHttpException or TimeoutException)
        {
            return [Effect.Notice("Its readers are unknown, because not all groups could be described.")];
        }

        async Task<IEnumerable<string>> ReadersAsync() =>
            from members in await services.GroupSampler.MembersAsync(
                (await services.Groups.ListAsync()).Where(one => call.Caller.MayDescribeGroup(one.Id)))
            where members.Any(member => member.Assignment.Any(one => one.Topic == topic))
            select members.Key;
    }
}
