namespace KRaftSharp.Broker.Groups;

/// <summary>The time from which the expiry must visit each group of a shard. Strand-owned.</summary>
/// <remarks>Consumers with random group ids leave many empty groups, which wait for a week.</remarks>
internal sealed class ExpirySchedule
{
    private readonly Dictionary<string, long> _times = new(StringComparer.Ordinal);
    private readonly SortedSet<(long AtMs, string Id)> _order = new(Comparer<(long AtMs, string Id)>.Create(
        static (x, y) => x.AtMs == y.AtMs ? string.CompareOrdinal(x.Id, y.Id) : x.AtMs.CompareTo(y.AtMs)));

    public string[] Due(long nowMs) => [.. _order.TakeWhile(one => one.AtMs <= nowMs).Select(one => one.Id)];

    /// <summary>Lets each round visit a group that is new or has changed.</summary>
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
