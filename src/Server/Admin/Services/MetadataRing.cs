namespace KRaftSharp.Server.Admin.Services;

/// <summary>A ring buffer of the newest entries. Grows on demand up to its capacity.</summary>
internal sealed class MetadataRing(int capacity)
{
    private MetadataEntry[] _entries = new MetadataEntry[Math.Min(capacity, 256)];
    private long _count;

    /// <summary>The entries, oldest first.</summary>
    public IEnumerable<MetadataEntry> Entries
    {
        get
        {
            for (long i = Math.Max(0, _count - capacity); i < _count; i++)
            {
                yield return _entries[i % capacity];
            }
        }
    }

    public void Add(MetadataEntry entry)
    {
        if (_count == _entries.Length && _entries.Length < capacity)
        {
            Array.Resize(ref _entries, Math.Min(capacity, 2 * _entries.Length));
        }

        _entries[_count++ % capacity] = entry;
    }
}
