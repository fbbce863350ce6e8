using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Sync;

/// <summary>The defects of a mirror that do not end by waiting, such as records that the source deleted before they
/// were copied. They are reported until an operator accepts them. The health, the status and the plan of a switch all
/// read them here.</summary>
internal sealed class MirrorFindings(MetadataImage image, string mirror)
{
    private const string SharedIdsNote = "accepted-ids";

    private readonly MirroredTopics _topics = new(image, mirror);

    private string Accept => $"run 'kraftsharp mirror alter {mirror} --accept-loss'";

    /// <summary>Returns what a topic lacks. An accepted loss is only left out.</summary>
    public IEnumerable<PlanItem> HolesOf(string topic, CopiedTopic state) =>
        from lack in new TopicLacks(image.Mirrors, state.TopicId).Entries
        let item = LackText.ItemOf(topic, lack)
        select lack.IsAccepted ? item : item with { Remedy = $"{item.Remedy}. To continue as it is, {Accept}" };

    /// <summary>Returns the findings that nobody has accepted.</summary>
    public IEnumerable<string> Open()
    {
        IEnumerable<string> holes =
            from topic in _topics.Own
            from hole in HolesOf(topic.Name, topic.State)
            where hole.Result == PlanResults.Lost
            select $"Topic {hole.Name}: {hole.Detail}. {hole.Remedy}";
        return MirrorsWithSameIds() is { } others && others != image.Mirrors.NoteOf(mirror, SharedIdsNote)
            ? holes.Append($"It shares producer ids with mirror {others}, so the restore of a backup of both can abort "
                + "committed transactions. Upgrade all brokers, and delete all topics of one mirror in one command; "
                + $"they are copied again. Or keep a separate backup for each mirror, and {Accept}")
            : holes;
    }

    /// <summary>Returns the open findings, and all else that keeps the mirror from being a whole copy.</summary>
    public List<string> Errors()
    {
        MirrorNotes notes = new(image.Mirrors, mirror);
        List<string> errors = notes.HasEnded ? [] : [.. notes.Errors, .. Open()];
        return errors.Count > 0 || notes.HasEnded || _topics.Own.Any()
            ? errors
            : ["It has no topic: none matches, or the source hides them from the user"];
    }

    /// <summary>Accepts the findings of this image, and no later ones.</summary>
    public async Task AcceptAsync(MirrorStore store)
    {
        IEnumerable<(string, string)> marks =
            from topic in _topics.Own
            let lacks = new TopicLacks(image.Mirrors, topic.State.TopicId)
            where lacks.Entries.Any()
            select ($"{topic.State.TopicId}", lacks.Mark);
        await new MirrorNotes(image.Mirrors, mirror).ReplaceAsync(store, TopicLacks.AcceptedNote, marks.ToDictionary());
        await store.SetNotesAsync(mirror, [new(SharedIdsNote, MirrorsWithSameIds())]);
    }

    // Returns the mirrors of other sources that shift producer ids by the same amount as this one, or null. Release 0.2
    // used one shift for all mirrors, and the ids in a log cannot be changed afterwards.
    private string? MirrorsWithSameIds()
    {
        string[] others =
        [
            .. from other in image.Mirrors.Definitions.Values
               where other.SourceClusterId != image.Mirrors.Definitions.GetValueOrDefault(mirror)?.SourceClusterId
               where ShiftOf(other.Name) is { } shift && shift == ShiftOf(mirror)
               select other.Name,
        ];
        return others.Length > 0 ? string.Join(", ", others) : null;
    }

    private long? ShiftOf(string name) => new MirroredTopics(image, name).Own.Where(topic => topic.State.IsFollowing)
        .Select(topic => (long?)image.Mirrors.ProducerIdShift(topic.State.TopicId)).FirstOrDefault();
}
