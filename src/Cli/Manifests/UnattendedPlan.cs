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
/// <param name="fileTime">The value of <c>--written-at</c>, or null.</param>
internal sealed class UnattendedPlan(
    ToolContext context, KafkaAdmin admin, DateTimeOffset? fileTime, CancellationToken cancellation)
{
    private const string Consent = "'allow-destructive: true' for this topic";

    private readonly ClusterReader _cluster = new(admin, cancellation);
    private readonly StoredRecords _records = new(admin, cancellation);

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

    /// <summary>The copies among the topics of <see cref="Cluster"/>.</summary>
    public TopicCopies Copies { get; private set; } = new(new());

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
                ConfigChange[] changes = altered.Topic.AllowsDestructive
                    ? altered.Changes
                    : await HarmlessAsync(altered, stored[step.Name], effects);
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
        Copies = await _cluster.CopiesAsync(found.Keys);
        List<TopicEntry> narrowed = [];
        foreach (TopicEntry topic in wanted.Entries.Where(topic => !unreadable.Contains(topic.Name)))
        {
            if (!found.TryGetValue(topic.Name, out TopicEntry? stored))
            {
                narrowed.Add(topic);
            }
            else if (Copies.IsRestoring(topic.Name, RetentionOf(stored)))
            {
                Fail($"skipped topic '{topic.Name}': a restore has not finished it",
                    "let the restore end, or repeat its command. To give it up, delete the topic");
            }
            else
            {
                TopicEntry entry = await KeepRestoredRecordsAsync(KeepPartitions(topic, stored), stored);
                bool isNew = entry.Configs.Count > 0 && await IsNewerThanFileAsync(stored);
                narrowed.Add(isNew ? entry with { AllowsDestructive = true } : entry);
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

    // An application that starts together with the provisioning can write first, and so creates the topic with the
    // brokers' defaults. The file was meant for these records, so its settings need no consent. An old file, as after a
    // rollback, must not make an old topic count as new, so the records may be at most an hour old.
    private async Task<bool> IsNewerThanFileAsync(TopicEntry stored)
    {
        if (fileTime is not { } time || stored.Configs.Count > 0)
        {
            return false;
        }

        time = ((DateTimeOffset[])[time, DateTimeOffset.UtcNow.AddHours(-1)]).Max();
        TopicPartition[] all = [.. (await _records.ListReplicasAsync(stored.Name)).Keys];
        var ends = await _records.ListOffsetsAsync(all.ToDictionary(one => one, _ => OffsetSpec.Latest));
        var newer = await _records.ListOffsetsAsync(all.ToDictionary(one => one, _ => OffsetSpec.At(time)));
        return all.Length > 0
            && all.All(one => ends.GetValueOrDefault(one, -1) == 0 || newer.GetValueOrDefault(one, -1) == 0);
    }

    // A restore turns off a retention that would delete the restored records, and notes that on the topic. Release 0.7
    // left no note, and Apache Kafka takes none. Their topics show only by the keys that every copy gets, but users
    // choose those too. So such a topic keeps its records, and the run fails until the file says what is meant.
    // If the file states all these keys, only records that its retention would delete now count.
    private async Task<TopicEntry> KeepRestoredRecordsAsync(TopicEntry wanted, TopicEntry stored)
    {
        Setting[] ofCopy = [.. stored.Configs.Where(config => CopiedConfigs.AlwaysSetKeys.Contains(config.Key))];
        string? retention = RetentionOf(wanted);
        if (RetentionOf(stored) != "-1" || retention == "-1"
            || ofCopy.Contains(new(RetentionPolicy.PolicyKey, "compact")))
        {
            return wanted;
        }

        string[] unlisted = [.. ofCopy.Select(one => one.Key).Except(wanted.Configs.Select(one => one.Key))];
        if (stored.LiftedRetention is not null || Copies.MirrorOf(stored.Name) is not null)
        {
            string options = (retention is null ? "" : $" --config {RetentionPolicy.MsKey}={retention}")
                + string.Concat(unlisted.Select(key => $" --delete-config {key}"));
            context.Warn($"warning: {wanted.Place}: topic '{wanted.Name}' keeps retention.ms=-1, which protects "
                + $"restored or mirrored records. To end that: kraftsharp topics alter {wanted.Name}{options}");
        }
        else if (ofCopy.Length == CopiedConfigs.AlwaysSetKeys.Count && !wanted.AllowsDestructive
            && await LossAsync(retention) is { } loss
            && (loss.Records != 0
                || (unlisted is not ([] or [RetentionPolicy.MsKey]) && await LossAsync("0") is { Records: not 0 })))
        {
            Fail($"skipped retention.ms of topic '{wanted.Name}': it may protect restored or mirrored records",
                $"state 'retention.ms: -1' to keep them, or {Consent} to make the change");
        }
        else
        {
            return wanted;
        }

        KeepsDifference = true;
        IEnumerable<Setting> others = wanted.Configs.Where(config => config.Key != RetentionPolicy.MsKey);
        return wanted with { Configs = [.. others.UnionBy(ofCopy, config => config.Key)] };

        Task<DataLoss?> LossAsync(string? ms) => ConfigEdits.LossAsync(
            context, ConfigResource.Topic(stored.Name),
            [ms is null ? ConfigChange.Delete(RetentionPolicy.MsKey) : ConfigChange.Set(RetentionPolicy.MsKey, ms)],
            cancellation, triesAgain: true);
    }

    private async Task<ConfigChange[]> HarmlessAsync(
        Step.AlterConfigs step, IReadOnlyList<Setting> stored, PlanEffects effects)
    {
        List<ConfigChange> harmless = [];
        foreach (var group in step.Changes.GroupBy(change => GroupOf(change.Name)))
        {
            List<Effect> found = group.Key == ConfigGroup.Compaction
                ? await CompactionLoss.FindAsync(_records, step.Name, [.. group], Copies.WarningFor(step.Name, null))
                : await effects.OfConfigsAsync(step with { Changes = [.. group] }, stored);
            string keys = string.Join(", ", group.Select(change => change.Name));
            if (!Skips($"{keys} of topic '{step.Name}'", found, EffectKind.Loss, $", and so does {Consent}"))
            {
                harmless.AddRange(group);
            }
        }

        return [.. harmless];
    }

    /// <summary>Reports an item as skipped, and returns true, if one of its effects is at least that severe.</summary>
    private bool Skips(string item, IEnumerable<Effect> effects, EffectKind least, string? consent = null)
    {
        Effect[] reasons = [.. effects.Where(effect => effect.Kind >= least)];
        if (Array.FindAll(reasons, effect => effect.IsUnchecked) is [_, ..] unread)
        {
            Fail($"could not check {item}: {string.Join(' ', unread.Select(effect => effect.Text))}",
                "the next run checks again. It needs all leaders, and DESCRIBE_CONFIGS on the cluster");
        }
        else if (reasons.Length > 0)
        {
            Fail($"skipped {item}: {string.Join(' ', reasons.Select(effect => effect.Text))}",
                $"--yes makes this change{consent}");
        }

        return reasons.Length > 0;
    }

    private void Fail(string message, string hint)
    {
        CommandErrors.PrintError(context, message, ErrorCode.None, hint);
        context.ExitCode = CommandErrors.Failed;
    }
}
