using System.Text.Json.Serialization;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Backup.Format;

/// <summary>A lack of a saved topic: a note that the topic is incomplete, and why.</summary>
/// <remarks>Say a mirror once missed the offsets 40 to 49 of <c>orders</c>. A backup of that cluster cannot have them
/// either. So the restore point keeps the note, a restore names it in its plan, and the restored topic inherits it. See
/// docs/internals/backup-format.md.</remarks>
internal sealed record PointLack(string Topic, Lack Lack)
{
    /// <summary>True if records can be missing that the original had at the time, and nobody has accepted that.
    /// </summary>
    [JsonIgnore]
    public bool IsLoss => !Lack.IsAccepted;

    /// <summary>Returns the notes on missing records for all topics of a restore point.</summary>
    /// <param name="next">The following point, if the restore takes records from it too; otherwise null.</param>
    public static IEnumerable<PointLack> Of(BackupPoint point, BackupPoint? next, long until)
    {
        Dictionary<string, SavedTopic> later = (next?.Topics ?? []).ToDictionary(topic => topic.Name);
        return
            from topic in point.Topics
            from lack in Of(topic, later.GetValueOrDefault(topic.Name, topic).Origin, until)
            where !lack.HasExpired(index => topic.Partitions.ElementAtOrDefault(index)?.Start)
            select new PointLack(topic.Name, lack);
    }

    private static List<Lack> Of(SavedTopic topic, SavedOrigin? origin, long until)
    {
        List<Lack> lacks = [.. (topic.Origin?.Lacks ?? []).Union(origin?.Lacks ?? [])];
        lacks = lacks.ConvertAll(lack => lack with { IsInherited = true });
        if (origin is not null)
        {
            // The offsets that the mirror has skipped lie before the log start. The point has all that the topic had,
            // so they count as accepted.
            lacks.AddRange(CopyOrigins.HolesOf(origin.Mirror, origin.Lost, origin.MayLackTombstones, origin.IsAccepted)
                .Select(hole => hole with { IsAccepted = hole.IsAccepted || hole.Kind == LackKind.Skipped }));
            AddIf(
                origin.IsBehind && origin.CompleteUntil <= until,
                new(LackKind.Behind, TimeMs: origin.CompleteUntil, Mirror: origin.Mirror));
        }

        AddIf(Array.Exists(topic.Partitions, one => one.MayLackTombstones), new(LackKind.SlowRead, IsAccepted: true));
        AddIf(topic.LacksConfigs, new(LackKind.Configs, IsAccepted: true));
        AddIf(topic.MayLackKeys, new(LackKind.Keys));
        return lacks;

        void AddIf(bool condition, Lack lack) => lacks.AddRange(condition ? [lack] : []);
    }
}
