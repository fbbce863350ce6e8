using KRaftSharp.Broker.Network;
using KRaftSharp.Client;

namespace KRaftSharp.Testing.Groups;

/// <summary>The steps in which a group's members begin to read: they ask for the committed offset, look up an offset if
/// there is none, and fetch. Not thread-safe.</summary>
/// <remarks>Neither a lookup nor a fetch names its group, and consumers of different groups often have the default
/// client id. So a start needs both, and a connection that read the partition before the group first asked for it does
/// not count.</remarks>
internal sealed class GroupStarts
{
    private readonly Dictionary<(string Client, TopicPartition Partition), Dictionary<string, Start>> _starts = [];

    // A fetch in a session names only the partitions that have changed.
    private readonly Dictionary<ConnectionContext, HashSet<TopicPartition>> _sessions = [];

    public void OnAsked(string client, TopicPartition partition, string group)
    {
        _starts.TryAdd((client, partition), []);
        Dictionary<string, Start> groups = _starts[(client, partition)];
        if (!groups.TryGetValue(group, out Start? start))
        {
            start = new Start([.. _sessions.Where(one => one.Value.Contains(partition)).Select(one => one.Key)]);
            groups.Add(group, start);
        }

        // A member of our client also asks for the partitions of the other members, which then repeat no lookup.
        start.HasLookedUp &= !start.IsAfterJoin;
        (start.HasAsked, start.HasFetched, start.IsAfterJoin) = (true, false, false);
        start.Owner = null;
    }

    public void OnLookedUp(string client, TopicPartition partition)
    {
        foreach (Start start in StartsOf(client, partition))
        {
            start.HasLookedUp = start.HasAsked;
        }
    }

    /// <param name="removed">The partitions that leave the session, or null if the fetch names all of them.</param>
    public void OnFetch(
        string client, ConnectionContext connection, IEnumerable<TopicPartition> named,
        IEnumerable<TopicPartition>? removed)
    {
        IEnumerable<TopicPartition> kept =
            removed is null ? [] : _sessions.GetValueOrDefault(connection, []).Except(removed);
        HashSet<TopicPartition> fetched = [.. kept, .. named];
        _sessions[connection] = fetched;
        foreach (Start start in fetched.SelectMany(partition => StartsOf(client, partition)))
        {
            start.HasFetched |= start.HasLookedUp && !start.Strangers.Contains(connection);
        }
    }

    public void OnJoin(string group)
    {
        foreach (Start start in StartsOf(group))
        {
            start.IsAfterJoin = true;
        }
    }

    /// <summary>The start of a member must not count for its successor. A member that stays shows that with its next
    /// fetch.</summary>
    public void OnLeave(string group)
    {
        foreach (Start start in StartsOf(group))
        {
            start.HasFetched = false;
        }
    }

    /// <summary>Forgets the steps of a group whose members will all be assigned again.</summary>
    public void Forget(string group)
    {
        foreach (Start start in StartsOf(group))
        {
            (start.HasAsked, start.HasLookedUp, start.HasFetched) = (false, false, false);
        }
    }

    /// <param name="owner">The member that has the partition. A start counts only for the first owner that it is
    /// checked for, because the group is stable before the next owner sends a request.</param>
    public bool HasStarted(string group, TopicPartition partition, string? owner, bool hasOffset) => _starts
        .Where(one => one.Key.Partition == partition).Select(one => one.Value.GetValueOrDefault(group))
        .Any(start => start is { HasAsked: true } && (hasOffset || start.IsCompleteFor(owner)));

    private IEnumerable<Start> StartsOf(string client, TopicPartition partition) =>
        _starts.GetValueOrDefault((client, partition))?.Values ?? Enumerable.Empty<Start>();

    private IEnumerable<Start> StartsOf(string group) =>
        _starts.Values.Select(groups => groups.GetValueOrDefault(group)).OfType<Start>();

    private sealed class Start(HashSet<ConnectionContext> strangers)
    {
        /// <summary>The connections that cannot belong to the group.</summary>
        public HashSet<ConnectionContext> Strangers => strangers;

        /// <summary>True from a join until the next request for the committed offset.</summary>
        public bool IsAfterJoin { get; set; }

        public bool HasAsked { get; set; }

        public bool HasLookedUp { get; set; }

        public bool HasFetched { get; set; }

        public string? Owner { get; set; }

        public bool IsCompleteFor(string? owner)
        {
            Owner ??= HasFetched ? owner : null;
            return HasFetched && Owner == owner;
        }
    }
}
