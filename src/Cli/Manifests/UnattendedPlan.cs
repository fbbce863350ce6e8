using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Protocol;
using SchemaValidation = KRaftSharp.Quorum.Configs.SchemaValidation;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Decides which parts of a file <c>apply --unattended</c> leaves out.</summary>
/// <remarks>A plain <c>apply</c> changes all or nothing, and only warns before a shorter retention deletes records.
/// That suits a person who reads the output. But when a pod applies the file, one topic with too many partitions would
/// keep a revoked ACL in force, and nobody would see the warning. So this class leaves out single changes, and names
/// each one. Those that the operator has to act on make the command fail.</remarks>
internal sealed class UnattendedPlan(ToolContext context, KafkaAdmin admin, CancellationToken cancellation)
{
    private readonly ClusterReader _cluster = new(admin, cancellation);
    private TopicCopies _copies = new([]);

    private enum ConfigGroup
    {
        Retention,
        Compaction,
        DeletionProtection,
        Validation,
        Other,
    }

    /// <summary>True if the cluster keeps a value that differs from the file, and that is no drift.</summary>
    public bool KeepsDifference { get; private set; }

    /// <summary>The state of the cluster that <see cref="NarrowAsync(Manifest)"/> has read.</summary>
    /// <remarks>The steps must be planned from this state. A second read could find a topic that a restore has created
    /// meanwhile, and that this class has not checked.</remarks>
    public Manifest? Cluster { get; private set; }

    /// <summary>Returns the file without the parts that the cluster cannot describe, and with the cluster's values
    /// where a difference is no drift.</summary>
    public async Task<Manifest> NarrowAsync(Manifest file)
    {
        (Section<TopicEntry>? wanted, Section<TopicEntry>? stored) =
            file.Topics is null ? default : await NarrowAsync(file.Topics);
        Manifest? acls = await TryReadAsync(new(null, file.Acls, null));
        Manifest? quotas = await TryReadAsync(new(null, null, file.Quotas));
        Cluster = new(stored, acls?.Acls, quotas?.Quotas);
        return new(wanted, acls is null ? null : file.Acls, quotas is null ? null : file.Quotas);
    }

    /// <summary>Returns the steps without the changes that need <c>--yes</c>: those that delete records, and those
    /// for which a plain <c>apply</c> needs it in a script.</summary>
    public async Task<List<Step>> WithoutDestructiveAsync(List<Step> steps, Manifest current, PlanEffects effects)
    {
        var stored = (current.Topics?.Entries ?? []).ToDictionary(topic => topic.Name, topic => topic.Configs);
        List<Step> acls = steps.FindAll(step => step is Step.AddAcl or Step.RemoveAcl);
        bool skipsAcls = Skips("the ACLs", await effects.OfStepsAsync(acls, current), EffectKind.Harm);
        List<Step> kept = skipsAcls ? [] : [.. acls];
        foreach (Step step in steps.Except(acls))
        {
            if (step is Step.AlterConfigs altered)
            {
                ConfigChange[] changes = await HarmlessAsync(altered, stored[step.Name], effects);
                kept.AddRange(changes.Length == 0 ? [] : [altered with { Changes = changes }]);
            }
            else if (step is not Step.AddPartitions
                || !Skips($"new partitions of topic '{step.Name}'", TopicEffects.OfGrowth(step.Name), EffectKind.Harm))
            {
                kept.Add(step);
            }
        }

        return kept;
    }

    // The keys of one group are valid or harmful only together, so they are changed or left out together.
    private static ConfigGroup GroupOf(string key) => key switch
    {
        _ when RetentionPolicy.TopicKeys.Contains(key) || CopiedConfigs.IsTiering(key) => ConfigGroup.Retention,
        _ when CopiedConfigs.IsCompaction(key) => ConfigGroup.Compaction,
        TopicConfigs.DeletionProtection => ConfigGroup.DeletionProtection,
        _ when SchemaValidation.IsKey(key) => ConfigGroup.Validation,
        _ => ConfigGroup.Other,
    };

    private static string? RetentionOf(TopicEntry topic) =>
        topic.Configs.FirstOrDefault(config => config.Key == RetentionPolicy.MsKey)?.Value;

    private async Task<(Section<TopicEntry> Wanted, Section<TopicEntry> Stored)> NarrowAsync(Section<TopicEntry> wanted)
    {
        HashSet<string> unreadable = [];
        Section<TopicEntry> existing = await _cluster.TopicsAsync(wanted.Entries.Select(one => one.Name), Skip);
        var found = existing.Entries.ToDictionary(topic => topic.Name);
        _copies = await TopicCopies.ReadAsync(admin, found.Keys, cancellation);
        List<TopicEntry> narrowed = [];
        foreach (TopicEntry topic in wanted.Entries.Where(topic => !unreadable.Contains(topic.Name)))
        {
            if (!found.TryGetValue(topic.Name, out TopicEntry? stored))
            {
                narrowed.Add(topic);
            }
            else if (_copies.IsRestoring(topic.Name, RetentionOf(stored)))
            {
                Fail($"skipped topic '{topic.Name}': a restore has not finished it",
                    "let the restore end, or repeat its command. To give it up, delete the topic");
            }
            else
            {
                narrowed.Add(await KeepRestoredRecordsAsync(KeepPartitions(topic, stored), stored));
            }
        }

        return (wanted with { Entries = narrowed }, existing);

        void Skip(string name, Outcome failure)
        {
            unreadable.Add(name);
            context.Skip($"topic '{name}'", failure);
        }
    }

    private async Task<Manifest?> TryReadAsync(Manifest part)
    {
        try
        {
            return await _cluster.ReadAsync(part);
        }
        catch (KafkaException error) when (error.Code is ErrorCode.SecurityDisabled
            or ErrorCode.ClusterAuthorizationFailed or ErrorCode.UnsupportedVersion)
        {
            context.Skip("a section", new Outcome(error.Code, error.Message));
            return null;
        }
    }

    private TopicEntry KeepPartitions(TopicEntry wanted, TopicEntry stored)
    {
        if (!(wanted.Partitions < stored.Partitions))
        {
            return wanted;
        }

        KeepsDifference = true;
        context.Warn($"warning: {wanted.Place}: topic '{wanted.Name}' keeps its {stored.Partitions} partitions, not "
            + $"{wanted.Partitions}, because partitions cannot be removed");
        return wanted with { Partitions = null };
    }

    // A restore sets retention.ms=-1 on a topic whose retention would delete the restored records. Such a topic differs
    // from one that an earlier file has given this value: a restore also sets the other keys that every copy gets.
    // Those keys stay as well, so that the next run recognizes the topic again.
    private async Task<TopicEntry> KeepRestoredRecordsAsync(TopicEntry wanted, TopicEntry stored)
    {
        Setting[] ofCopy = [.. stored.Configs.Where(config => CopiedConfigs.AlwaysSetKeys.Contains(config.Key))];
        if (ofCopy.Length < CopiedConfigs.AlwaysSetKeys.Count || RetentionOf(stored) != "-1"
            || RetentionOf(wanted) == "-1" || ofCopy.Contains(new(RetentionPolicy.PolicyKey, "compact")))
        {
            return wanted;
        }

        // If the file states the other keys too, an earlier file may have given the topic all of them. Only then does
        // it matter whether records are at stake now. Otherwise even an empty topic stays as it is, because a mirror
        // may not have filled it yet.
        string[] unlisted = [.. CopiedConfigs.AlwaysSetKeys.Except(wanted.Configs.Select(config => config.Key))];
        string? retention = RetentionOf(wanted);
        ConfigChange change = retention is null
            ? ConfigChange.Delete(RetentionPolicy.MsKey)
            : ConfigChange.Set(RetentionPolicy.MsKey, retention);
        if (unlisted is [] or [RetentionPolicy.MsKey]
            && await ConfigEdits.LossAsync(context, ConfigResource.Topic(stored.Name), [change], cancellation)
                is { Records: 0 })
        {
            return wanted;
        }

        KeepsDifference = true;
        string options = (retention is null ? "" : $" --config {RetentionPolicy.MsKey}={retention}")
            + string.Concat(unlisted.Select(key => $" --delete-config {key}"));
        context.Warn($"warning: {wanted.Place}: topic '{wanted.Name}' keeps retention.ms=-1, which protects restored "
            + $"or mirrored records. To end that: kraftsharp topics alter {wanted.Name}{options}");
        IEnumerable<Setting> others = wanted.Configs.Where(config => config.Key != RetentionPolicy.MsKey);
        return wanted with { Configs = [.. others.UnionBy(ofCopy, config => config.Key)] };
    }

    private async Task<ConfigChange[]> HarmlessAsync(
        Step.AlterConfigs step, IReadOnlyList<Setting> stored, PlanEffects effects)
    {
        List<ConfigChange> harmless = [];
        foreach (var group in step.Changes.GroupBy(change => GroupOf(change.Name)))
        {
            List<Effect> found = group.Key == ConfigGroup.Compaction
                ? await CompactionLoss.FindAsync(new StoredRecords(admin, cancellation), step.Name, [.. group])
                : await effects.OfConfigsAsync(step with { Changes = [.. group] }, stored);

            // A notice says that the change deletes no records now. That proves nothing while a mirror fills the topic.
            if (found.Exists(effect => effect.Kind == EffectKind.Notice) && _copies.IsMirrored(step.Name))
            {
                found.Add(Effect.Loss("A mirror writes it, so this can delete records that have yet to arrive."));
            }

            string keys = string.Join(", ", group.Select(change => change.Name));
            if (!Skips($"{keys} of topic '{step.Name}'", found, EffectKind.Loss))
            {
                harmless.AddRange(group);
            }
        }

        return [.. harmless];
    }

    /// <summary>Reports an item as skipped, and returns true, if one of its effects is at least that severe.</summary>
    private bool Skips(string item, IEnumerable<Effect> effects, EffectKind least)
    {
        string[] reasons = [.. effects.Where(effect => effect.Kind >= least).Select(effect => effect.Text)];
        if (reasons.Length > 0)
        {
            Fail($"skipped {item}: {string.Join(' ', reasons)}", "--yes makes this change");
        }

        return reasons.Length > 0;
    }

    private void Fail(string message, string hint)
    {
        CommandErrors.PrintError(context, message, ErrorCode.None, hint);
        context.ExitCode = CommandErrors.Failed;
    }
}
