using System.Text.Json.Serialization;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;

namespace KRaftSharp.Backup.Format;

/// <summary>A note that the cluster has lost records of a topic which an earlier restore point has saved.</summary>
/// <remarks>Say point 7 has the offsets 0 to 999 of <c>orders</c>, and then the brokers lose their disks. Point 8 saves
/// the new, nearly empty log. Without a note, a restore would take that log for the whole topic, and a prune would
/// remove the only copy of the lost records. So point 8 and each later point carry this note, which names point 7. See
/// docs/internals/backup-format.md.</remarks>
/// <param name="Point">The number of the last point that has the records.</param>
/// <param name="Time">The time of that point.</param>
/// <param name="IsAccepted">True if a user has accepted the loss. A restore then only mentions it, and a prune may
/// remove that point.</param>
internal sealed record VanishedRecords(
    string Topic, string TopicId, int Point, long Time, VanishedRange[] Ranges, bool IsAccepted = false)
{
    private const int MaxNamedRanges = 5;

    /// <summary>True if the topic had no id, so that a user may just have created it again. Such a note claims no loss,
    /// and is stored as accepted. But it keeps its point from a prune, until a user accepts it too.</summary>
    public bool IsDoubt { get; init; }

    [JsonIgnore]
    public bool HoldsPoint => !IsAccepted || IsDoubt;

    public static VanishedRecords Of(SavedTopic topic, PointSummary point, VanishedRange[] ranges)
    {
        bool lacksId = topic.Id == Uuid.Zero.ToString();
        return new(topic.Name, topic.Id, point.Number, point.Time, ranges, IsAccepted: lacksId) { IsDoubt = lacksId };
    }

    /// <summary>Returns the line for the plan of a restore.</summary>
    public PlanItem ToItem() => new(
        PlanKinds.Topic, Topic, IsAccepted ? PlanResults.LeftOut : PlanResults.Lost, Describe(),
        $"To get them, restore the topic with --until {PointTime.TextOf(Time)}, unless a prune has removed that "
        + "restore point");

    public string Describe()
    {
        IEnumerable<string> ranges = Ranges.Take(MaxNamedRanges).Select(one => one.End - one.First > 1
            ? $"the offsets {one.First} to {one.End - 1} of partition {one.Partition}"
            : $"the last saved batch of partition {one.Partition}, up to offset {one.First}");
        string rest = Ranges.Length > MaxNamedRanges
            ? $", and offsets of {Amounts.Of(Ranges.Length - MaxNamedRanges, "other partition")}"
            : "";
        string what = TopicId == Uuid.Zero.ToString()
            ? "the topic was created again, or has lost records; without topic ids both look alike. It lacks"
            : "the cluster has lost";
        return $"{what} records that the restore point {PointTime.TextOf(Time)} has saved: at least "
            + string.Join(", ", ranges) + rest;
    }
}

/// <summary>Saved offsets at the end of a partition that the cluster has lost. Earlier ones can be lost too, because a
/// log that has grown again does not always show where it begins to differ.</summary>
internal sealed record VanishedRange(int Partition, long First, long End);
