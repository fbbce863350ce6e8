using KRaftSharp.Log.Remote;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Backup.Tier;

/// <summary>Lists what a restore from tiered storage cannot bring back, as items of its plan, each with a remedy. Some
/// are always missing, such as groups and the records that were only on the brokers. Others are losses, such as a
/// damaged segment. See <see cref="TierBackup"/>.</summary>
internal static class TierGaps
{
    private const string ProduceAgain = "Produce them again, if you have their source";
    private const string DumpThem = "'kraftsharp dump' prints a .log object that is not encrypted or compressed";

    public static IEnumerable<PlanItem> Of(
        ILookup<string, LogPieces> topics, IEnumerable<string> deleted, IEnumerable<StoredTopic> ambiguous) =>
    [
        PlanItem.LeftOut(
            PlanKinds.Cluster, "", "the store has no groups, schemas, ACLs or users, and only the tiered topics",
            "Take them from a backup, or create them again"),
        .. deleted.Select(name => LeftOut(
            name, "objects of this name were being deleted, and are not restored", "Take them from a backup")),
        .. ambiguous.Select(topic => PlanItem.Lost(
            PlanKinds.Topic, topic.Label,
            $"the store has several topics named {topic.Name}, and --topics does not choose this one by its id",
            $"Add {topic.Label} to --topics")),
        .. topics.SelectMany(OfTopic),
        .. topics.SelectMany(topic => topic.SelectMany(log => OfLog(topic.Key, log)
            .Select(item => item with { Detail = $"partition {log.Survey.Partition.Index}: {item.Detail}" }))),
    ];

    private static PlanItem LeftOut(string topic, string detail, string remedy) =>
        PlanItem.LeftOut(PlanKinds.Topic, topic, detail, remedy);

    private static IEnumerable<PlanItem> OfTopic(IGrouping<string, LogPieces> logs)
    {
        if (logs.First().Survey.Partition.Topic is var name && name != logs.Key)
        {
            yield return LeftOut(
                logs.Key, $"the store has several topics named {name}, so each has its id in its name",
                "Choose names with --rename");
        }

        if (logs.All(log => log.Survey.Description is null))
        {
            yield return LeftOut(
                logs.Key, "the store does not describe its settings, its replicas and its number of partitions",
                "Check them afterwards, and set them with 'kraftsharp topics alter'");
        }

        if (Enumerable.Range(0, PointView.PartitionCount(logs)).Except(logs.Select(log => log.Survey.Partition.Index))
            .ToArray() is [_, ..] empty)
        {
            yield return LeftOut(
                logs.Key, $"the store has no records of the partitions {string.Join(", ", empty)}", ProduceAgain);
        }

        if (logs.Any(log => log.Pieces.Exists(one => one.Piece.Contents.HasTransactions)))
        {
            yield return LeftOut(
                logs.Key, "partitions end at different times, so a transaction can lack its part in another one",
                "Check the newest records");
        }
    }

    private static IEnumerable<PlanItem> OfLog(string name, LogPieces log)
    {
        foreach (TierHole hole in log.Holes)
        {
            string offsets = hole.To is { } to ? $"{hole.From} to {to - 1} are" : $"from {hole.From} on can be";
            string open = hole.Open.Length > 0 ? $", with {Amounts.Of(hole.Open.Length, "open transaction")}" : "";
            yield return PlanItem.Lost(
                PlanKinds.Topic, name, $"the offsets {offsets} lost{open}: {hole.Cause}",
                "Put the objects back, if the store keeps versions or has a copy");
        }

        LogSurvey survey = log.Survey;
        string known = survey.Description is { } described && described.End >= log.End
            ? $"; there were {described.End - log.End} at {PointTime.TextOf(described.Time)}"
            : "";
        yield return LeftOut(
            name, $"any records from offset {log.End} on were only on the brokers{known}", ProduceAgain);
        if (survey.Description is null)
        {
            yield return LeftOut(
                name, $"its description is missing or corrupt, so its start at offset {survey.Start} is a guess",
                "If deleted records return, use 'kraftsharp topics delete-records'");
        }

        if (survey.FormerSegments > 0)
        {
            yield return LeftOut(
                name, $"records in {Amounts.Of(survey.FormerSegments, "segment")} are from before 'tier take-over', "
                + "and the new owner has other segments in their place", DumpThem);
        }

        if (log.Open.Any())
        {
            yield return LeftOut(
                name, $"the store lacks the end of {Amounts.Of(log.Open.Count(), "transaction")} from offset "
                + $"{log.Open.Min(part => part.FirstOffset)} on, whose records count as aborted", ProduceAgain);
        }

        RemoteHistory history = RemoteSegmentList.Empty.In(survey.Epochs, long.MaxValue);
        int lost = survey.Segments.Select(one => one.Segment)
            .Count(one => one.EndOffset >= survey.Start && history.RangeOf(one)?.EndOffset != one.EndOffset);
        if (lost > 0)
        {
            string cause = survey.WasTakenOver ? "'tier take-over' or an unclean election" : "an unclean election";
            yield return LeftOut(
                name, $"records in {Amounts.Of(lost, "segment")} were not in the log of the last leader, as after "
                + cause, DumpThem);
        }
    }
}
