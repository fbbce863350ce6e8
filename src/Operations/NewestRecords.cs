using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Operations;

/// <summary>The offsets of a partition's records. <paramref name="End"/> is that of the next record.</summary>
internal sealed record LogRange(int Partition, long Start, long End);

/// <summary>The forms of a topic's newest keys and values, which show what its consumers expect, and the hashes of
/// those keys, which show how its producers place them.</summary>
internal sealed class NewestRecords
{
    /// <summary>The limit of one fetch. A broker sends the first batch whole, even if it is larger.</summary>
    public const int FetchBytes = 64 * 1024;

    private const int MaxRecords = 10;

    private readonly List<PartForm> _keys = [];
    private readonly List<PartForm> _values = [];
    private readonly List<uint[]> _keyHashes = [];
    private long _bytes;
    private int _objects;

    /// <summary>Sends one fetch from the start offset, and adds the records before the end offset.</summary>
    public delegate Task Fetch(NewestRecords newest, int partition, long start, long end);

    /// <summary>The partition that the records are from.</summary>
    public int Partition { get; private set; }

    /// <summary>True if a partition was left out, because it was unavailable or too slow.</summary>
    public bool IsPartial { get; set; }

    /// <summary>True if there are values, and each begins as a JSON object does.</summary>
    public bool HasOnlyObjects => _objects > 0 && _objects == _values.Count;

    /// <summary>For each different key, its hashes in the order of <see cref="KeyHash.All"/>.</summary>
    public IReadOnlyList<uint[]> KeyHashes => _keyHashes;

    /// <summary>Reads the last record of the partition that has got the most, and a few before it if it is small. That
    /// takes at most two fetches, because a command waits for them.</summary>
    public static async Task<NewestRecords> ReadAsync(IEnumerable<LogRange> logs, Fetch fetch)
    {
        NewestRecords newest = new();
        if (logs.Where(log => log.Start < log.End).MaxBy(log => log.End) is not { } fullest)
        {
            return newest;
        }

        newest.Partition = fullest.Partition;
        long last = fullest.End - 1;
        await fetch(newest, fullest.Partition, last, fullest.End);
        if (fullest.Start < last && newest._bytes * MaxRecords <= FetchBytes)
        {
            await fetch(newest, fullest.Partition, Math.Max(fullest.Start, fullest.End - MaxRecords), last);
        }

        return newest;
    }

    public IReadOnlyList<PartForm> FormsOf(bool isKey) => isKey ? _keys : _values;

    /// <summary>True if no key or value was read, although the topic may have some.</summary>
    public bool Misses(bool isKey) => IsPartial && FormsOf(isKey).Count == 0;

    public void Add(in RecordView record)
    {
        _bytes += record.SizeInBytes;
        if (TopicForm.FormOf(record.Key, SchemaIdHeader.Of(record, isKey: true)) is { } key)
        {
            _keys.Add(key);
            AddHashes(record.Key);
        }

        if (TopicForm.FormOf(record.Value, SchemaIdHeader.Of(record, isKey: false)) is { } value)
        {
            _values.Add(value);
            _objects += RecordInput.BeginsObject(record.Value) ? 1 : 0;
        }
    }

    private void AddHashes(ReadOnlySpan<byte> key)
    {
        uint[] hashes = new uint[KeyHash.All.Length];
        for (int i = 0; i < hashes.Length; i++)
        {
            hashes[i] = KeyHash.All[i].Of(key);
        }

        if (!_keyHashes.Exists(known => known.SequenceEqual(hashes)))
        {
            _keyHashes.Add(hashes);
        }
    }
}
