namespace KRaftSharp.Broker.Groups;

/// <summary>The earliest time at which <see cref="OffsetExpiry"/> must look at each group of a shard again. Owned by
/// the shard's strand.</summary>
/// <remarks>Consumers with random group ids leave thousands of empty groups behind, whose offsets are kept for a week
/// by default. Without this schedule, every round of the expiry would read all of them.</remarks>
internal sealed class ExpirySchedule
{
    private readonly Dictionary<string, long> _times = new(StringComparer.Ordinal);
    private readonly SortedSet<(long AtMs, string Id)> _order = new(Comparer<(long AtMs, string Id)>.Create(
        static (x, y) => x.AtMs == y.AtMs ? string.CompareOrdinal(x.Id, y.Id) : x.AtMs.CompareTo(y.AtMs)));

    public string[] Due(long nowMs) => [.. _order.TakeWhile(one => one.AtMs <= nowMs).Select(one => one.Id)];

    /// <summary>Makes a new or changed group due in every round, until <see cref="Set"/> gives it a later
    /// time.</summary>
    public void Wake(string groupId) => Set(groupId, long.MinValue);

    public void Set(string groupId, long atMs)
    {
        if (!_times.TryGetValue(groupId, out long before) || before != atMs)
        {
            Remove(groupId);
            _times.Add(groupId, atMs);
            _order.Add((atMs, groupId));
        }
    }

    public void Remove(string groupId)
    {
        if (_times.Remove(groupId, out long atMs))
        {
            _order.Remove((atMs, groupId));
        }
    }
}
