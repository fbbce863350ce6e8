using KRaftSharp.Log.Remote;
using KRaftSharp.Server.Backup.Restoring;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Backup.Tier;

/// <summary>Something that a restore from tiered storage cannot bring back.</summary>
/// <param name="IsLoss">True for records that were tiered.</param>
internal sealed record TierGap(string Name, string Reason, string Remedy, bool IsLoss = false);

/// <summary>Names all that the store of tiered storage lacks.</summary>
internal static class TierGaps
{
    private const string ProduceAgain = "produce them again, if you have their source";

    public static IEnumerable<TierGap> Of(ILookup<string, LogPieces> topics, IEnumerable<string> deleted) =>
    [
        new("cluster", "the store has no groups, schemas, ACLs or users, and no topics that were not tiered",
            "take them from a backup, or create them again"),
        .. deleted.Select(name => new TierGap(
            name, "objects of this name were being deleted, and are not restored", "take them from a backup")),
        .. topics.SelectMany(OfTopic),
        .. topics.SelectMany(topic => topic.SelectMany(log => OfLog($"{topic.Key}-{log.Survey.Partition.Index}", log))),
    ];

    private static IEnumerable<TierGap> OfTopic(IGrouping<string, LogPieces> logs)
    {
        if (logs.First().Survey.Partition.Topic is var name && name != logs.Key)
        {
            yield return new(
                logs.Key, $"the store has several topics named {name}, so each has its id in its name",
                "choose names with --rename");
        }

        if (logs.All(log => log.Survey.Description is null))
        {
            yield return new(
                logs.Key, "the store does not describe its configs, its replicas and its number of partitions",
                "check them afterwards, and set them with 'kraftsharp topics alter'");
        }

        if (Enumerable.Range(0, PointView.PartitionCount(logs)).Except(logs.Select(log => log.Survey.Partition.Index))
            .ToArray() is [_, ..] empty)
        {
            yield return new(
                logs.Key, $"the store has no records of the partitions {string.Join(", ", empty)}", ProduceAgain);
        }

        if (logs.Any(log => log.Pieces.Exists(one => one.Piece.Contents.HasTransactions)))
        {
            yield return new(
                logs.Key, "partitions end at different times, so a transaction can lack its part in another one",
                "check the newest records");
        }
    }

    private static IEnumerable<TierGap> OfLog(string name, LogPieces log)
    {
        foreach (TierHole hole in log.Holes)
        {
            string offsets = hole.To is { } to ? $"{hole.From} to {to - 1} are" : $"from {hole.From} on can be";
            string open = hole.Open.Length > 0 ? $", with {Amounts.Of(hole.Open.Length, "open transaction")}" : "";
            yield return new(
                name, $"the offsets {offsets} lost{open}: {hole.Cause}",
                "put the objects back, if the store keeps versions or has a copy", IsLoss: true);
        }

        LogSurvey survey = log.Survey;
        string known = survey.Description is { } described && described.End >= log.End
            ? $"; there were {described.End - log.End} at {PointChoice.TextOf(described.Time)}"
            : "";
        yield return new(name, $"records from offset {log.End} on were only on the brokers{known}", ProduceAgain);
        if (survey.Description is null)
        {
            yield return new(
                name, $"its description is missing or damaged, so its start at offset {survey.Start} is a guess",
                "if deleted records return, use 'kraftsharp topics delete-records'");
        }

        if (log.Open.Any())
        {
            yield return new(
                name, $"the store lacks the end of {Amounts.Of(log.Open.Count(), "transaction")} from offset "
                + $"{log.Open.Min(part => part.FirstOffset)} on, whose records count as aborted", ProduceAgain);
        }

        RemoteHistory history = RemoteSegmentList.Empty.In(survey.Epochs, long.MaxValue);
        int lost = survey.Segments.Select(one => one.Segment)
            .Count(one => one.EndOffset >= survey.Start && history.RangeOf(one)?.EndOffset != one.EndOffset);
        if (lost > 0)
        {
            yield return new(
                name, $"records in {Amounts.Of(lost, "segment")} were not in the log of the last leader, as after an "
                + "unclean election", "'kraftsharp dump' prints a .log object that is not encrypted or compressed");
        }
    }
}
