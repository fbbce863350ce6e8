using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Sync;

/// <summary>Finds what a mirror's copies lack, as items of the plan that a promotion or a failover shows. It uses only
/// the stored state, because a failover cannot ask the source.</summary>
internal static class MirrorGaps
{
    public const string CheckChoice =
        "Check --topics, and the permissions of the user: a source hides forbidden topics";
    public const string UnmatchedChoice = "A part of the chosen topics matches nothing.";

    private const int MaxStoredItems = 2000;

    public static PlanItem NoTopic { get; } =
        PlanItem.Lost(PlanKinds.Cluster, "", "the mirror has copied no topic", CheckChoice);

    public static PlanItem NoCopy(string topic, string reason) => PlanItem.Lost(
        PlanKinds.Topic, topic, $"it has no complete copy. {reason}",
        "Remove the cause before the switch, or leave the topic out with --topics");

    /// <summary>Returns what the copies lack by the stored state.</summary>
    public static List<PlanItem> Of(MetadataImage image, string mirror, Func<string, bool> selects)
    {
        MirrorNotes notes = new(image.Mirrors, mirror);
        List<PlanItem> gaps = notes.HasEnded
            ? []
            : [.. notes.Of(MirrorNotes.Foreign).Concat(notes.Of(MirrorNotes.Blocked))
                .Select(note => NoCopy(note.Key, note.Value))];
        Dictionary<string, string> configs = notes.Of(MirrorNotes.Configs);
        foreach ((string name, CopiedTopic state) in
            new MirroredTopics(image, mirror).Own.Where(topic => topic.State.IsClosed))
        {
            gaps.AddRange(new MirrorFindings(image, mirror).HolesOf(name, state));
            if (configs.TryGetValue(name, out string? note))
            {
                gaps.Add(PlanItem.LeftOut(PlanKinds.Topic, name, note, "Compare the settings of both topics"));
            }
        }

        return [.. gaps.Where(gap => selects(gap.Name)).OrderBy(gap => gap.Name, StringComparer.Ordinal)];
    }

    /// <summary>Returns what a failover leaves in the source.</summary>
    public static PlanItem AtFailover(MirroredTopicStatus topic)
    {
        const string Remedy = "Make a backup of the source when it is back, and check the last transactions: one "
            + "can be committed here with only some of its records";
        string cause = topic.State == MirrorState.Stopped ? $". {topic.Reason}" : "";
        cause += topic.Damage is null ? "" : $"; {topic.Damage}";
        return topic switch
        {
            { Lag: > 0 } => PlanItem.Lost(
                PlanKinds.Topic, topic.Topic, $"its lag is at least {Amounts.Of(topic.Lag, "offset")}{cause}", Remedy),
            { IsLagKnown: false } or { Reason: not null } => PlanItem.LeftOut(
                PlanKinds.Topic, topic.Topic, $"its lag is unknown, so the last records may be missing{cause}", Remedy),
            { Damage: { } damage } => PlanItem.Lost(PlanKinds.Topic, topic.Topic, damage, Remedy),
            _ => PlanItem.Copied(PlanKinds.Topic, topic.Topic, "the records up to the last contact with the source"),
        };
    }

    /// <summary>Keeps the findings of a plan for a failover, which cannot ask the source.</summary>
    public static Task StoreAsync(CopyPlan plan, KafkaNode node, string mirror)
    {
        // Leave out lost topics, because each round renews their notes, and a lack of disk space, which matters only
        // before the copy.
        List<PlanItem> items =
        [
            .. plan.Named.Where(item => item is not
                ({ Kind: PlanKinds.Topic or PlanKinds.Pattern, Result: PlanResults.Lost }
                    or { Result: PlanResults.NoRoom }))
                .OrderBy(item => (item.Result != PlanResults.Lost, item.Kind != PlanKinds.Cluster)),
        ];
        if (items.Count > MaxStoredItems)
        {
            items = [.. items[..MaxStoredItems], PlanItem.LeftOut(
                PlanKinds.Cluster, "", $"{items.Count - MaxStoredItems} more items are not stored",
                "'kraftsharp mirror promote --dry-run' shows all while the source responds")];
        }

        return new MirrorNotes(node.Image.Mirrors, mirror).ReplaceAsync(node.Mirrors().Store, MirrorNotes.Plan, items
            .Select(item => string.Join('\n', item.Kind, item.Result, item.Remedy, item.Name, item.Detail))
            .Distinct().ToDictionary(text => MirrorNotes.Hash(text, 12)));
    }

    public static IEnumerable<PlanItem> Stored(MirrorNotes notes, Func<string, bool> selects) =>
        from text in notes.Of(MirrorNotes.Plan).Values.Order(StringComparer.Ordinal)
        let parts = text.Split('\n', 5)
        where parts.Length == 5 && (parts[0] != PlanKinds.Topic || selects(parts[3]))
        select new PlanItem(parts[0], parts[3], parts[1], parts[4], parts[2]);
}
