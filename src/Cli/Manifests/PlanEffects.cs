using KRaftSharp.Cli.Security;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using SchemaValidation = KRaftSharp.Quorum.Configs.SchemaValidation;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli.Manifests;

/// <summary>
/// Works out the warnings about the plan of <c>apply</c>. It uses the same rules as the commands for single changes,
/// and adds one: if the file merely leaves out a config, and that deletes records or ends a topic's deletion protection
/// or schema validation, even a script must consent.
/// </summary>
internal sealed class PlanEffects(ToolContext context, Manifest file, NodeFacts node, CancellationToken cancellation)
{
    /// <summary>True to repeat an estimate whose facts could not be read.</summary>
    public bool TriesAgain { get; init; }

    /// <summary>Returns the mistakes that show without a cluster.</summary>
    public static IEnumerable<Effect> OfKeys(Manifest file) => (file.Quotas?.Entries ?? []).SelectMany(quota => At(
        $"{quota.Place}: quota '{quota.Entity}'",
        QuotaEffects.OfKey(quota.Entity, quota.Key) is { } mistake ? [mistake] : []));

    /// <summary>
    /// Returns the warnings about the file's ACLs and quotas themselves. They apply in every run, also if nothing has
    /// to change.
    /// </summary>
    public IEnumerable<Effect> OfFile() =>
    [
        .. (file.Acls?.Entries ?? []).SelectMany(
            entry => At(entry.Place, AclWarnings.Of(entry.Acl).Select(Effect.Notice))),
        .. (file.Quotas?.Entries ?? []).DistinctBy(quota => quota.Entity)
            .SelectMany(quota => At(quota.Place, QuotasCommand.EffectsWith(node).OfNames(quota.Entity))),
    ];

    /// <param name="steps">Steps that the cluster has validated.</param>
    public async Task<List<Effect>> OfStepsAsync(List<Step> steps, Manifest cluster)
    {
        AclBinding[] removed = [.. steps.OfType<Step.RemoveAcl>().Select(step => step.Acl)];
        int quotas = steps.Count(step => step is Step.AlterQuota { Value: null });
        AclEffects acls = new([.. cluster.Acls?.Entries.Select(one => one.Acl) ?? []], node) { Needed = [.. Needed()] };
        List<Effect> effects =
        [
            .. steps.OfType<Step.CreateTopic>().SelectMany(step => At(step.Place, TopicEffects.OfCreation(step.Name))),
            .. steps.OfType<Step.AddPartitions>().SelectMany(step => At(step.Place, TopicEffects.OfGrowth(step.Name))),
            .. acls.Of([.. steps.OfType<Step.AddAcl>().Select(step => step.Acl)], removed),
        ];
        if (removed.Length + quotas > 0)
        {
            effects.Insert(0, Effect.Loss(
                $"This removes {Amounts.Of(removed.Length, "ACL")} and {Amounts.Of(quotas, "quota")} that the file "
                + "lacks."));
        }

        var topics = (cluster.Topics?.Entries ?? []).ToDictionary(topic => topic.Name);
        foreach (Step.AlterConfigs step in steps.OfType<Step.AlterConfigs>())
        {
            IReadOnlyList<Setting> stored = topics[step.Name].Configs;
            effects.AddRange(await OfConfigsAsync(step, stored));
            effects.AddRange(await ConfigEdits.OfValidationAsync(
                context, step.Name, stored.Select(one => (one.Key, (string?)one.Value)), step.Changes, cancellation));
        }

        foreach (Step.CreateTopic step in steps.OfType<Step.CreateTopic>())
        {
            effects.AddRange(await ConfigEdits.OfValidationAsync(
                context, step.Name, null, step.Topic.Configs.Select(one => ConfigChange.Set(one.Key, one.Value)),
                cancellation));
        }

        return effects;
    }

    /// <param name="stored">The configs that are set on the topic.</param>
    public async Task<List<Effect>> OfConfigsAsync(Step.AlterConfigs step, IReadOnlyList<Setting> stored)
    {
        Dictionary<string, string> unlisted = stored.Where(one => step.Changes.Any(
            change => change.Operation == ConfigOperation.Delete && change.Name == one.Key))
            .ToDictionary(one => one.Key, one => one.Value);
        DataLoss? loss = await LossAsync(step.Changes);
        List<Effect> effects = [.. ConfigEffects.Of(loss)];
        string[] deciding = [.. RetentionPolicy.TopicKeys.Where(unlisted.ContainsKey)];
        if (deciding.Length > 0 && loss is { Records: not 0 })
        {
            DataLoss? stated = await LossAsync([.. step.Changes.Where(change => !unlisted.ContainsKey(change.Name))]);
            if (stated is null || !(loss.Records <= stated.Records))
            {
                effects.Add(Effect.Harm(
                    $"{step.Place}: Topic '{step.Name}' {(loss.Records is null ? "may lose" : "loses")} records by "
                    + "values that the file does not state. To keep them, add to its configs: "
                    + string.Join(", ", deciding.Select(Line))));
            }
        }

        if (TopicConfigs.IsProtected(unlisted))
        {
            effects.Add(Effect.Harm(
                $"{step.Place}: Topic '{step.Name}' loses its protection against deletion, because the file does not "
                + $"state it. Add {TopicConfigs.DeletionProtection} to its configs, with true or false."));
        }

        string[] validating = [.. unlisted.Keys.Where(SchemaValidation.IsKey)];
        if (validating.Length > 0 && ChangesValidation(step, stored, validating))
        {
            effects.Add(Effect.Harm(
                $"{step.Place}: Topic '{step.Name}' changes or loses its schema validation by values that the file "
                + $"does not state. To keep it, add to its configs: {string.Join(", ", validating.Select(Line))}"));
        }

        return step.Topic.AllowsDestructive ? effects.ConvertAll(one => Effect.Notice(one.Text)) : effects;

        string Line(string key) => $"{key}: {unlisted[key]}";

        Task<DataLoss?> LossAsync(ConfigChange[] changes) =>
            ConfigEdits.LossAsync(context, ConfigResource.Topic(step.Name), changes, cancellation, TriesAgain);
    }

    /// <summary>True if the topic validates schemas, and the step would end with another validation if it kept the
    /// unlisted keys.</summary>
    private static bool ChangesValidation(Step.AlterConfigs step, IReadOnlyList<Setting> stored, string[] unlisted)
    {
        Dictionary<string, string> configs = stored.ToDictionary(one => one.Key, one => one.Value);
        if (SchemaValidation.Of(configs) is null)
        {
            return false;
        }

        foreach (ConfigChange change in step.Changes.Where(change => change.Operation == ConfigOperation.Set))
        {
            configs[change.Name] = change.Value!;
        }

        return SchemaValidation.Of(configs)
            != SchemaValidation.Of(configs.ExceptBy(unlisted, one => one.Key).ToDictionary());
    }

    private static IEnumerable<Effect> At(string place, IEnumerable<Effect> effects) =>
        effects.Select(effect => effect with { Text = $"{place}: {effect.Text}" });

    /// <summary>Returns the rights without which the next run could not read what the file describes.</summary>
    private IEnumerable<AclRight> Needed() =>
    [
        AclRight.OnCluster(AclOperation.Describe),
        .. file.Quotas is null ? [] : (AclRight[])[AclRight.OnCluster(AclOperation.DescribeConfigs)],
        .. from topic in file.Topics?.Entries ?? []
           from operation in (AclOperation[])[AclOperation.Describe, AclOperation.DescribeConfigs]
           select new AclRight(operation, AclResourceType.Topic, topic.Name),
    ];
}
