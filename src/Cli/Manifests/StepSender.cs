using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Sends the steps of <c>apply</c>'s plan to a cluster, which executes them, or only validates them.</summary>
internal sealed class StepSender(KafkaAdmin admin, List<Step> steps, bool validateOnly, CancellationToken cancellation)
{
    // A controller writes at most 10,000 metadata records for one request. The steps are sent in batches of half that
    // size, because a batch can exceed its size by the records of its first step.
    private const int MaxRecords = 5000;
    private const int AssumedPartitions = 100;

    private readonly Dictionary<Step, Outcome> _results = [];

    /// <summary>False if an execution ends with the first request that fails. Either way it ends if an ACL cannot be
    /// added, so that no ACL is removed whose replacement is missing.</summary>
    public bool ContinuesAfterFailure { get; init; }

    /// <summary>Returns the result of each step that was tried.</summary>
    public async Task<Dictionary<Step, Outcome>> RunAsync()
    {
        foreach (Step.Conflict conflict in steps.OfType<Step.Conflict>())
        {
            _results[conflict] = new(ErrorCode.InvalidRequest, conflict.Remedy);
        }

        await SendTopicsAsync();

        // Send one quota key at a time. The broker gives one result for each entity, so only then does an error belong
        // to one line of the file.
        foreach (var sameKey in steps.OfType<Step.AlterQuota>().GroupBy(step => step.Key))
        {
            await SendAsync(sameKey, step => step.Entity, batch => admin.Quotas.AlterAsync(
                batch.ToDictionary(step => step.Entity, IReadOnlyDictionary<string, double?> (step) =>
                    new Dictionary<string, double?> { [step.Key] = step.Value }),
                validateOnly, cancellation));
        }

        // ACLs come last, because they can take this user's rights away.
        await (validateOnly ? CheckAclsAsync() : SendAclsAsync());
        return _results;
    }

    private static int RecordsOf(Step step) => step switch
    {
        Step.CreateTopic { Topic: var topic } =>
            1 + Math.Min(topic.Partitions ?? AssumedPartitions, MaxRecords) + topic.Configs.Count,
        Step.AddPartitions grown => Math.Min(grown.Topic.Partitions!.Value, MaxRecords),
        Step.AlterConfigs altered => altered.Changes.Length,
        _ => 1,
    };

    private async Task SendTopicsAsync()
    {
        await SendAsync(steps.OfType<Step.CreateTopic>(), step => step.Name, batch => admin.Topics.CreateAsync(
            batch.Select(step => new NewTopic(step.Name)
            {
                Partitions = step.Topic.Partitions ?? -1,
                ReplicationFactor = (short)(step.Topic.ReplicationFactor ?? -1),
                Configs = step.Topic.Configs.ToDictionary(config => config.Key, config => config.Value),
            }),
            validateOnly, cancellation));
        await SendAsync(steps.OfType<Step.AlterConfigs>(), ResourceOf, batch => admin.Configs.AlterAsync(
            batch.ToDictionary(ResourceOf, IReadOnlyCollection<ConfigChange> (step) => step.Changes), validateOnly,
            cancellation));
        await SendAsync(steps.OfType<Step.AddPartitions>(), step => step.Name, batch =>
            admin.Topics.CreatePartitionsWithConsentAsync(
                batch.Select(step => new NewPartitions(step.Name, step.Topic.Partitions!.Value)), validateOnly,
                cancellation));

        static ConfigResource ResourceOf(Step.AlterConfigs step) => ConfigResource.Topic(step.Name);
    }

    private async Task SendAclsAsync()
    {
        await SendAsync(
            steps.OfType<Step.AddAcl>(), step => step.Acl,
            batch => admin.Acls.CreateAsync(batch.Select(step => step.Acl), cancellation));
        await SendAsync(
            steps.OfType<Step.RemoveAcl>(), step => AclFilter.Of(step.Acl),
            batch => admin.Acls.DeleteAsync(batch.Select(step => AclFilter.Of(step.Acl)), cancellation));
    }

    // The requests for ACLs have no validate-only mode, so only check that the user may alter the cluster.
    private async Task CheckAclsAsync()
    {
        if (steps.Find(step => step is Step.AddAcl or Step.RemoveAcl) is not { } first)
        {
            return;
        }

        try
        {
            await new PlanChecks(admin, cancellation).RequireAlterClusterAsync();
        }
        catch (KafkaException error)
        {
            _results[first] = new(error.Code, error.Message);
        }
    }

    private async Task SendAsync<TStep, TKey, TOutcome>(
        IEnumerable<TStep> some, Func<TStep, TKey> keyOf,
        Func<IEnumerable<TStep>, Task<IReadOnlyDictionary<TKey, TOutcome>>> send)
        where TStep : Step
        where TOutcome : Outcome
    {
        long records = 0;
        foreach (IGrouping<long, TStep> batch in some.ToLookup(step => (records += RecordsOf(step)) / MaxRecords))
        {
            if (!validateOnly
                && _results.Any(one => !one.Value.IsOk && (!ContinuesAfterFailure || one.Key is Step.AddAcl)))
            {
                return;
            }

            IReadOnlyDictionary<TKey, TOutcome> results = await send(batch);
            foreach (TStep step in batch)
            {
                _results[step] = results[keyOf(step)];
            }
        }
    }
}
