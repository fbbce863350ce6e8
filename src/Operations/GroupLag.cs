using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations;

/// <summary>The lag of a group in one or more partitions. The CLI, the HTTP API and the waits all judge by it.
/// </summary>
/// <remarks>Without a commit, only the consumer knows whether it starts at the first record or at the end. People and
/// waits get <see cref="Full"/>, which includes the records of such a partition, so that no backlog is hidden. Scripts
/// get <see cref="Counted"/>, which leaves them out as Kafka's tools do.</remarks>
/// <param name="Counted">The offsets after the committed ones; null if the end of a partition is unknown.</param>
/// <param name="UncountedPartitions">The partitions without a commit that are not known to be empty.</param>
/// <param name="UncountedRecords">The records that those are known to have.</param>
internal readonly record struct GroupLag(long? Counted, int UncountedPartitions = 0, long UncountedRecords = 0)
{
    /// <summary>All offsets that the group has not committed; null if the end of a partition is unknown.</summary>
    public long? Full { get; init; } = Counted + UncountedRecords;

    /// <summary>False if the group can be further behind than <c>Counted</c> says. A lag of zero then does not prove
    /// that the group has caught up.</summary>
    public bool IsComplete => Counted is not null && UncountedPartitions == 0;

    /// <summary>Returns the lag in a partition with a commit.</summary>
    /// <param name="end">Null without a leader.</param>
    /// <param name="reported">The count of a share coordinator, which knows the records that are done out of order.
    /// </param>
    public static GroupLag After(long committed, long? end, long? reported = null) =>
        new(reported ?? PartitionLag.Between(committed, end));

    /// <summary>Returns the lag in a partition without a commit. The offsets are null without a leader.</summary>
    public static GroupLag WithoutCommit(long? start, long? end) =>
        end <= start ? new(0) : new(0, 1, (end - start) ?? 0) { Full = end - start };

    public static GroupLag Of(PartitionLag one) =>
        one.HasCommit ? new(one.Lag) : WithoutCommit(one.LogStart, one.LogEndOffset);

    public static GroupLag Sum(IEnumerable<GroupLag> parts) => parts.Aggregate(new GroupLag(0), (sum, one) => new(
        sum.Counted + one.Counted, sum.UncountedPartitions + one.UncountedPartitions,
        sum.UncountedRecords + one.UncountedRecords)
    {
        Full = sum.Full + one.Full,
    });

    /// <param name="emptyLag">The part of the lag that has only markers, and aborted or deleted records.</param>
    public bool IsCaughtUp(long emptyLag = 0) => IsComplete && Counted <= emptyLag;

    /// <summary>Returns true if the partitions with lag have only markers, and aborted or deleted records. The largest
    /// lag is read first, so that a group with a backlog costs one read.</summary>
    public static async Task<bool> IsEmptyAsync<T>(
        IEnumerable<T> partitions, Func<T, long> lagOf, Func<T, Task<bool>> mayHaveRecord)
    {
        foreach (T partition in partitions.Where(one => lagOf(one) > 0).OrderByDescending(lagOf))
        {
            if (await mayHaveRecord(partition))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns a sentence on the part of <see cref="Full"/> that the group may never read, or null.</summary>
    public string? Note(bool isShare) => UncountedRecords == 0 || Full is null
        ? null
        : $"The lag includes {Amounts.Of(UncountedRecords, "record")} in {Uncounted(isShare)}. " + (isShare
            ? "The group's setting share.auto.offset.reset decides where it starts when a member first fetches there."
            : "A consumer that starts at the end (auto.offset.reset=latest) skips such records, but they count until "
                + "it commits there.");

    /// <summary>Returns a sentence on what <see cref="Counted"/> leaves out, or null.</summary>
    public string? Caveat(bool isShare) => UncountedPartitions == 0
        ? null
        : $"The lag leaves out {(UncountedRecords > 0 ? $"{Amounts.Of(UncountedRecords, "record")} in " : "")}"
            + $"{Uncounted(isShare)}.";

    // A share group never commits. It gets a start offset in a partition when a member first fetches from it.
    private string Uncounted(bool isShare) =>
        $"{Amounts.Of(UncountedPartitions, "partition")} without a {(isShare ? "start" : "committed")} offset";
}
