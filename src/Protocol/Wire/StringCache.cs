using System.Text;

namespace KRaftSharp.Protocol;

/// <summary>Caches the strings that requests repeat, such as topic names and client ids.</summary>
/// <remarks>Thread-safe: a slot is read once, and its text is compared before it is used.</remarks>
public sealed class StringCache
{
    private const int Slots = 256;
    private const int MaxCachedBytes = 256;

    // Only the end of a string chooses its slot, because ids and names of one application usually begin alike.
    private const int HashedBytes = 8;

    private readonly string?[] _slots = new string?[Slots];

    /// <summary>Decodes a string. Only short ASCII strings are cached.</summary>
    public string Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.Length > MaxCachedBytes)
        {
            return Encoding.UTF8.GetString(utf8);
        }

        ref string? slot = ref _slots[SlotOf(utf8)];
        if (slot is { } known && known.Length == utf8.Length && Ascii.Equals(utf8, known))
        {
            return known;
        }

        string text = Encoding.UTF8.GetString(utf8);
        if (Ascii.IsValid(utf8))
        {
            slot = text;
        }

        return text;
    }

    private static int SlotOf(ReadOnlySpan<byte> utf8)
    {
        uint hash = (uint)utf8.Length;
        foreach (byte next in utf8[Math.Max(0, utf8.Length - HashedBytes)..])
        {
            hash = (hash * 31) + next;
        }

        return (int)((hash ^ (hash >> 8) ^ (hash >> 16)) % Slots);
    }
}
