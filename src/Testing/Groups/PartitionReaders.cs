using KRaftSharp.Broker.Network;

namespace KRaftSharp.Testing.Groups;

/// <summary>The consumers with one client id that read one partition. Not thread-safe.</summary>
/// <remarks>A fetch does not name its group, and the consumers of different groups often have the default client id.
/// So only a connection that begins to fetch the partition shows that a consumer has started. If several groups start
/// together, it is unknown whose connection it is, and they have all started once each can have one.</remarks>
internal sealed class PartitionReaders
{
    private readonly HashSet<string> _starting = [];

    // The group of each connection, or null if it is unknown.
    private readonly Dictionary<ConnectionContext, string?> _readers = [];
    private int _newReaders;

    public bool IsStarting(string group) => _starting.Contains(group);

    /// <summary>Notes that a member of the group will start. After a rebalance, it can use its old connection.
    /// </summary>
    public void Expect(string group)
    {
        _starting.Add(group);
        foreach ((ConnectionContext connection, _) in _readers.Where(reader => reader.Value == group))
        {
            _readers.Remove(connection);
        }
    }

    public void NoteFetch(ConnectionContext connection)
    {
        if (!_readers.TryAdd(connection, _starting.Count == 1 ? _starting.Single() : null))
        {
            return;
        }

        _newReaders++;
        if (_newReaders >= _starting.Count)
        {
            _starting.Clear();
            _newReaders = 0;
        }
    }
}
