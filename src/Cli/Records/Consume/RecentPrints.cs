using KRaftSharp.Client;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>Remembers where the last printed records of each partition begin. A group returns there if the
/// <see cref="OutputReader"/> ends early.</summary>
/// <remarks>A reader that fails after days must not make the group repeat those days. So the prints are kept in two
/// periods, and the older period is forgotten when the reader has taken its bytes and is still there.</remarks>
internal sealed class RecentPrints
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private Dictionary<TopicPartition, long> _older = [];
    private Dictionary<TopicPartition, long> _newer = [];
    private TimeSpan _newerSince;
    private long _bytesBeforeNewer;

    /// <summary>The offset of the first recent record of each partition.</summary>
    public IEnumerable<KeyValuePair<TopicPartition, long>> Starts => _older.UnionBy(_newer, start => start.Key);

    public void Add(TopicPartition partition, long firstOffset) => _newer.TryAdd(partition, firstOffset);

    /// <summary>Notes that the reader is still there.</summary>
    /// <param name="now">The time since the start of the command.</param>
    /// <param name="written">All bytes of the output so far.</param>
    /// <param name="unread">Those of them that are still in the pipe.</param>
    public void OnReaderSeen(TimeSpan now, long written, int unread)
    {
        if (now - _newerSince >= Period && written - unread >= _bytesBeforeNewer)
        {
            _older = _newer;
            _newer = [];
            _newerSince = now;
            _bytesBeforeNewer = written;
        }
    }
}
