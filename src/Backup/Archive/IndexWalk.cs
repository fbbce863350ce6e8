using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Log.Remote;

namespace KRaftSharp.Backup.Archive;

/// <summary>Finds the pieces that restore points need, by following the chain of indexes from the newest to the oldest.
/// </summary>
/// <remarks>
/// <para>For each partition, a point names only the index with its newest records. Say that index has the offsets 1000
/// to 1499, and the log starts at 200. The index then names the one with the offsets before 1000, and so on, until the
/// walk reaches 200.</para>
/// <para>It reads each index once, also for many points, and holds only the partitions that it has not finished.
/// Restore, verify and prune all use it. See docs/internals/backup-format.md.</para>
/// </remarks>
/// <param name="listed">The keys of the readable indexes, if the caller has listed them.</param>
internal sealed class IndexWalk(BackupArchive archive, IEnumerable<string>? listed = null)
{
    // An index names only the one before it, so the chain costs one round trip for each. After this many, the walk
    // lists all indexes, so that it can read ahead.
    private const int ShortChain = 4;

    private readonly SortedDictionary<string, Dictionary<TopicPartition, Need>> _pending =
        new(Comparer<string>.Create(static (one, other) => string.CompareOrdinal(other, one)));

    private FilesAhead _indexes = new(archive, []);
    private int _reads;

    /// <summary>The key of the next index, or null if none is left.</summary>
    public string? NextKey => _pending.Keys.FirstOrDefault();

    /// <summary>Returns the partitions that need the next index, with the end of their records in it.</summary>
    public Dictionary<TopicPartition, long> NextEnds() =>
        _pending.Values.First().ToDictionary(one => one.Key, one => one.Value.End);

    /// <summary>Leaves out the next index, and those that only it leads to.</summary>
    public void Skip() => _pending.Remove(NextKey!);

    /// <summary>Asks for the records of a partition of a point.</summary>
    public void Add(TopicPartition partition, SavedPartition saved)
    {
        if (saved.Index is { } key)
        {
            Add(key, partition, new Need(saved.Start, saved.End));
        }
    }

    /// <summary>Asks for all records of a point.</summary>
    public void Add(BackupPoint point)
    {
        foreach (SavedTopic topic in point.Topics)
        {
            foreach ((int index, SavedPartition saved) in topic.Partitions.Index())
            {
                Add(new TopicPartition(topic.Name, index), saved);
            }
        }
    }

    /// <summary>Returns the next index with only the pieces that are asked for, or null if none is left.</summary>
    /// <param name="minNumber">The number of the oldest point whose index may be read now.</param>
    /// <exception cref="DamagedFileException">The index is damaged. The walk can continue without it.</exception>
    public async Task<IndexView?> NextAsync(int minNumber, CancellationToken cancellation)
    {
        if (_pending.FirstOrDefault() is not ({ } key, { } needs)
            || BackupKeys.NumberOf(BackupKeys.RunOf(key)!) < minNumber)
        {
            return null;
        }

        _pending.Remove(key);
        IndexView view = await ReadAsync(key, cancellation);
        int found = 0;
        foreach (IndexedPartition entry in view.Index.Partitions)
        {
            TopicPartition partition = new(entry.Topic, entry.Partition);
            if (needs.GetValueOrDefault(partition) is { } need && entry.To == need.End
                && (entry.From <= need.Start || entry.Previous is not null))
            {
                found++;
                if (entry.From > need.Start)
                {
                    Add(entry.Previous!, partition, need with { End = entry.From });
                }
            }
        }

        DamagedFileException.ThrowUnless(found == needs.Count, key, "it lacks records that a restore point needs");
        return view.Where((partition, piece) => piece.Contents.To > needs.GetValueOrDefault(partition)?.Start);
    }

    private static bool IsReadableIndex(ObjectEntry file) => !file.IsArchived && BackupKeys.IsIndex(file.Key);

    private async Task<IndexView> ReadAsync(string key, CancellationToken cancellation)
    {
        if (_reads++ == ShortChain)
        {
            IEnumerable<string> keys = listed
                ?? (await archive.ListAsync(BackupKeys.Data, IsReadableIndex, cancellation)).Select(file => file.Key);
            _indexes = new FilesAhead(archive, keys.Order(_pending.Comparer));
        }

        return await _indexes.ReadIndexAsync(key, cancellation);
    }

    private void Add(string key, TopicPartition partition, Need need)
    {
        if (!_pending.TryGetValue(key, out Dictionary<TopicPartition, Need>? needs))
        {
            _pending[key] = needs = [];
        }

        // If two points disagree about the offset at which this index ends, the end becomes -1. No index has that end,
        // so the read reports damage.
        Need known = needs.GetValueOrDefault(partition, need);
        needs[partition] = new Need(Math.Min(known.Start, need.Start), known.End == need.End ? need.End : -1);
    }

    private sealed record Need(long Start, long End);
}
