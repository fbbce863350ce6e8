using KRaftSharp.Cli.Output;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Groups;

/// <summary>Sums up the <see cref="GroupLag"/> of groups, and shows it.</summary>
internal static class GroupLags
{
    /// <summary>
    /// Returns the lag of each group whose offsets can be read. For a group without any committed offset,
    /// <c>Counted</c> is null.
    /// </summary>
    public static async Task<Dictionary<string, GroupLag>> TotalsAsync(
        KafkaAdmin admin, IEnumerable<GroupListing> groups, Dictionary<string, IReadOnlyList<GroupMember>> members,
        CancellationToken cancellation)
    {
        LagCall call = new(admin.Calls, cancellation);
        LagCall.Reader[] readers =
            [.. (await Task.WhenAll(groups.DistinctBy(one => one.Id).Select(TryAsync))).OfType<LagCall.Reader>()];
        var rowsOf = await call.MeasureAsync(readers);
        return (
            from reader in readers
            let rows = rowsOf(reader).Where(row => !row.IsDeleted).ToArray()
            let sum = GroupLag.Sum(rows.Select(GroupLag.Of).DefaultIfEmpty(new GroupLag(Counted: null)))
            select (reader.Id, rows.Any(row => row.HasCommit) ? sum : sum with { Counted = null })).ToDictionary();

        async Task<LagCall.Reader?> TryAsync(GroupListing group)
        {
            try
            {
                return await call.ReaderAsync(group.Id, group.Type, members.GetValueOrDefault(group.Id, []));
            }
            catch (KafkaException)
            {
                return null;
            }
        }
    }

    /// <summary>
    /// Returns the cell for a lag. For a person it includes the records of partitions without a committed offset. For a
    /// script it leaves them out, as Kafka's tools do.
    /// </summary>
    public static Cell CellOf(GroupLag lag, Screen screen) => (screen.IsForPerson ? lag.Full : lag.Counted) is { } count
        ? ((Cell)count).As(count == 0 ? Tone.Plain : Tone.Warning)
        : Cell.None;
}
