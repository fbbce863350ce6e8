using System.Buffers.Binary;
using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Cleaning;

/// <summary>A bounded hash table from each key to its latest offset. Not thread-safe.</summary>
/// <remarks>Stores only a 16-byte hash of each key, so every entry takes 24 bytes. A collision would lose a record.
/// </remarks>
/// <param name="secret">Keeps clients from constructing a collision.</param>
internal sealed class KeyOffsetMap(Uuid secret = default)
{
    public const int EntrySize = HashSize + sizeof(long);

    private const int HashSize = 16;
    private const int FirstSlots = 1024;

    private readonly byte[] _hash = new byte[HashSize];
    private byte[] _table = [];
    private int _slots;
    private int _maxSlots;
    private int _maxCount;

    /// <summary>The last offset that the map covers, or -1.</summary>
    public long LatestOffset { get; private set; } = -1;

    public int Count { get; private set; }

    /// <summary>No further key fits.</summary>
    public bool IsFull => Count >= _maxCount;

    /// <summary>Empties the map and sets its limits.</summary>
    /// <param name="maxBytes">The memory limit of the table.</param>
    /// <param name="loadFactor">The share of the table that may be filled.</param>
    public void Reset(long maxBytes, double loadFactor)
    {
        // Keep one slot free, so that probing always terminates.
        _maxSlots = (int)Math.Clamp(maxBytes / EntrySize, 2, Array.MaxLength / EntrySize);
        _maxCount = Math.Clamp((int)(_maxSlots * loadFactor), 1, _maxSlots - 1);
        if (_slots > _maxSlots)
        {
            Release();
        }

        _table.AsSpan().Clear();
        Count = 0;
        LatestOffset = -1;
    }

    /// <summary>Frees the table's memory.</summary>
    public void Release()
    {
        _table = [];
        _slots = 0;
        Count = 0;
    }

    /// <summary>Stores a key's offset. Offsets must increase, and the map must not be full.</summary>
    public void Put(ReadOnlySpan<byte> key, long offset)
    {
        if (Count >= _slots / 2 && _slots < _maxSlots)
        {
            Grow();
        }

        ReadOnlySpan<byte> hash = HashOf(key);
        Span<byte> entry = Find(hash);
        if (IsFree(entry))
        {
            hash.CopyTo(entry);
            Count++;
        }

        BinaryPrimitives.WriteInt64LittleEndian(entry[HashSize..], offset + 1);
        LatestOffset = offset;
    }

    /// <summary>Returns the latest offset of a key, or -1 if the key is absent.</summary>
    public long Get(ReadOnlySpan<byte> key) =>
        Count == 0 ? -1 : BinaryPrimitives.ReadInt64LittleEndian(Find(HashOf(key))[HashSize..]) - 1;

    public void AdvanceTo(long offset) => LatestOffset = Math.Max(LatestOffset, offset);

    // An offset is stored with one added, so that zero means free.
    private static bool IsFree(ReadOnlySpan<byte> entry) =>
        BinaryPrimitives.ReadInt64LittleEndian(entry[HashSize..]) == 0;

    private ReadOnlySpan<byte> HashOf(ReadOnlySpan<byte> key)
    {
        SipHash.Compute(key, secret, _hash);
        return _hash;
    }

    /// <summary>Returns the entry for a hash, or the free slot to insert it into.</summary>
    private Span<byte> Find(ReadOnlySpan<byte> hash)
    {
        int slot = (int)Math.BigMul(BinaryPrimitives.ReadUInt64LittleEndian(hash), (ulong)_slots, out _);
        while (true)
        {
            Span<byte> entry = _table.AsSpan(slot * EntrySize, EntrySize);
            if (IsFree(entry) || entry[..HashSize].SequenceEqual(hash))
            {
                return entry;
            }

            slot = slot + 1 == _slots ? 0 : slot + 1;
        }
    }

    private void Grow()
    {
        byte[] old = _table;
        int doubled = Math.Max(2 * _slots, FirstSlots);

        // Both tables are in memory during the copy, so the last step must not start from one near the limit.
        _slots = doubled > _maxSlots / 2 ? _maxSlots : doubled;
        _table = new byte[_slots * EntrySize];
        for (int at = 0; at < old.Length; at += EntrySize)
        {
            ReadOnlySpan<byte> entry = old.AsSpan(at, EntrySize);
            if (!IsFree(entry))
            {
                entry.CopyTo(Find(entry[..HashSize]));
            }
        }
    }
}
