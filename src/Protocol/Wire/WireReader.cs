using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace KRaftSharp.Protocol;

/// <summary>Reads the protocol's primitive types. After the first error every read returns zero, empty or null, so
/// callers check <see cref="HasError"/> once at the end.</summary>
/// <remarks>Byte fields are slices of the buffer. Declared lengths are checked against the remaining bytes before any
/// allocation.</remarks>
/// <param name="buffer">The input. Must outlive the byte fields.</param>
/// <param name="strings">An optional cache for repeated strings.</param>
public ref struct WireReader(ReadOnlyMemory<byte> buffer, StringCache? strings = null)
{
    /// <summary>The memory that is counted for each element of an array. It covers the decoded object, and the entry
    /// that the response will have for it.</summary>
    public const int ElementBytes = 256;

    private const int FewElements = 4;

    private readonly ReadOnlyMemory<byte> _buffer = buffer;
    private readonly StringCache? _strings = strings;
    private ReadOnlySpan<byte> _bytes = buffer.Span;
    private int _position;
    private int _elementBytes = ElementBytes;
    private WireError _error;

    /// <summary>The limit of <see cref="DecodedBytes"/>; the reader fails before it allocates beyond it.</summary>
    public long MaxDecodedBytes { get; init; } = long.MaxValue;

    /// <summary>The estimated memory for the arrays, strings and unknown tags read so far.</summary>
    public long DecodedBytes { get; private set; }

    /// <summary>True once an unknown tag was kept. Its data is a slice of the buffer.</summary>
    public bool HasUnknownTags { get; private set; }

    public readonly bool HasError => _error.Fault != WireErrorKind.None;

    public readonly WireError Error => _error;

    /// <summary>The position of the next byte. Undefined after an error.</summary>
    public readonly int Position => _position;

    /// <summary>The number of unread bytes, or 0 after an error.</summary>
    public readonly int Remaining => _bytes.Length - _position;

    /// <summary>Stops the reader at the current position. Only the first error is kept.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Fail(WireErrorKind errorKind)
    {
        if (!HasError)
        {
            _error = new WireError(errorKind, _position);
        }

        _bytes = default;
        _position = 0;
    }

    public bool ReadBool() => ReadInt8() != 0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public sbyte ReadInt8()
    {
        int at = _position;
        if ((uint)at < (uint)_bytes.Length)
        {
            _position = at + 1;
            return (sbyte)_bytes[at];
        }

        Fail(WireErrorKind.Truncated);
        return 0;
    }

    public short ReadInt16() => TryTake(sizeof(short), out int at)
        ? BinaryPrimitives.ReverseEndianness(Unsafe.ReadUnaligned<short>(in At(at)))
        : (short)0;

    public ushort ReadUInt16() => (ushort)ReadInt16();

    public int ReadInt32() => TryTake(sizeof(int), out int at)
        ? BinaryPrimitives.ReverseEndianness(Unsafe.ReadUnaligned<int>(in At(at)))
        : 0;

    public uint ReadUInt32() => (uint)ReadInt32();

    public long ReadInt64() => TryTake(sizeof(long), out int at)
        ? BinaryPrimitives.ReverseEndianness(Unsafe.ReadUnaligned<long>(in At(at)))
        : 0;

    public double ReadFloat64() => BitConverter.Int64BitsToDouble(ReadInt64());

    public Uuid ReadUuid() => TryTake(Uuid.Size, out int at) ? Uuid.ReadFrom(_bytes[at..]) : default;

    /// <summary>Reads an unsigned varint of at most five bytes. Bits beyond 32 are dropped.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public uint ReadUnsignedVarint()
    {
        int at = _position;
        if ((uint)at < (uint)_bytes.Length && _bytes[at] < 0x80)
        {
            _position = at + 1;
            return _bytes[at];
        }

        return (uint)ReadLongVarint(5);
    }

    /// <summary>Reads a zigzag varint of at most five bytes.</summary>
    public int ReadVarint()
    {
        uint raw = ReadUnsignedVarint();
        return (int)(raw >> 1) ^ -(int)(raw & 1);
    }

    /// <summary>Reads a zigzag varint of at most ten bytes.</summary>
    public long ReadVarlong()
    {
        ulong raw = ReadLongVarint(10);
        return (long)(raw >> 1) ^ -(long)(raw & 1);
    }

    public string ReadString(bool compact)
    {
        if (ReadNullableString(compact) is { } text)
        {
            return text;
        }

        Fail(WireErrorKind.UnexpectedNull);
        return "";
    }

    public string? ReadNullableString(bool compact)
    {
        int length = compact ? (int)ReadUnsignedVarint() - 1 : ReadInt16();
        if (length <= 0)
        {
            return length == 0 || HasError ? "" : null;
        }

        if (length > short.MaxValue)
        {
            Fail(WireErrorKind.InvalidLength);
            return "";
        }

        if (!TryTake(length, out int at) || !TryCount(length * sizeof(char)))
        {
            return "";
        }

        _elementBytes = Math.Max(_elementBytes, ElementBytesAfter(length));
        ReadOnlySpan<byte> utf8 = _bytes.Slice(at, length);
        string text = _strings is null ? Encoding.UTF8.GetString(utf8) : _strings.Get(utf8);

        // An invalid byte is decoded as U+FFFD, which takes three bytes in UTF-8. Reject a string that would then be
        // too long to write again. Otherwise it could later make a record or a request fail that also carries the data
        // of other clients.
        if (length > short.MaxValue / 3 && Encoding.UTF8.GetByteCount(text) > short.MaxValue)
        {
            Fail(WireErrorKind.InvalidLength);
            return "";
        }

        return text;
    }

    public ReadOnlyMemory<byte> ReadBytes(bool compact)
    {
        if (ReadNullableBytes(compact) is { } bytes)
        {
            return bytes;
        }

        Fail(WireErrorKind.UnexpectedNull);
        return default;
    }

    public ReadOnlyMemory<byte>? ReadNullableBytes(bool compact)
    {
        int length = compact ? (int)ReadUnsignedVarint() - 1 : ReadInt32();
        if (length < 0)
        {
            // A null literal would be converted to an empty ReadOnlyMemory here.
            return HasError ? ReadOnlyMemory<byte>.Empty : default(ReadOnlyMemory<byte>?);
        }

        return TryTake(length, out int at) ? _buffer.Slice(at, length) : default;
    }

    /// <summary>Reads the element count of a non-nullable array.</summary>
    /// <param name="compact">True if the encoding is an unsigned varint of the count plus one.</param>
    /// <param name="minElementBytes">The minimum element size, used to reject a count that cannot fit.</param>
    public int ReadArrayLength(bool compact, int minElementBytes)
    {
        int count = ReadNullableArrayLength(compact, minElementBytes);
        if (count < 0)
        {
            Fail(WireErrorKind.UnexpectedNull);
            return 0;
        }

        return count;
    }

    /// <summary>Reads the element count. Returns -1 for null, and 0 after an error.</summary>
    public int ReadNullableArrayLength(bool compact, int minElementBytes)
    {
        int count = compact ? (int)ReadUnsignedVarint() - 1 : ReadInt32();
        if (count <= 0)
        {
            return count == 0 || HasError ? 0 : -1;
        }

        if ((long)count * minElementBytes > Remaining)
        {
            Fail(WireErrorKind.Truncated);
            return 0;
        }

        return TryCount((long)count * (count > FewElements ? _elementBytes : ElementBytes)) ? count : 0;
    }

    /// <summary>Reads the marker of a nullable struct, which is negative for null.</summary>
    public bool ReadPresence() => ReadInt8() >= 0 && !HasError;

    public ReadOnlyMemory<byte> ReadRaw(int length) =>
        length >= 0 && TryTake(length, out int at) ? _buffer.Slice(at, length) : default;

    /// <summary>Reads the tag of the next tagged field and the end position of its value.</summary>
    /// <param name="previous">The previous tag, or -1. Tags must ascend.</param>
    public int ReadTag(int previous, out int end)
    {
        uint tag = ReadUnsignedVarint();
        uint size = ReadUnsignedVarint();
        if (HasError || tag > int.MaxValue || (int)tag <= previous || size > (uint)Remaining)
        {
            Fail(size > (uint)Remaining ? WireErrorKind.Truncated : WireErrorKind.TagOrder);
            end = 0;
            return -1;
        }

        end = _position + (int)size;
        return (int)tag;
    }

    /// <summary>Checks that a tagged field's value ended where it should.</summary>
    public void EndTag(int end)
    {
        if (_position != end)
        {
            Fail(WireErrorKind.TagSizeMismatch);
        }
    }

    /// <summary>Keeps the value of an unknown tag that ends at <paramref name="end"/>.</summary>
    public TaggedFields? KeepTag(TaggedFields? kept, int tag, int end)
    {
        if (HasError || !TryCount(ElementBytes))
        {
            return kept;
        }

        HasUnknownTags = true;
        kept ??= new TaggedFields();
        kept.Add(tag, ReadRaw(end - _position));
        return kept;
    }

    /// <summary>Reads the tagged fields of a struct whose schema defines none.</summary>
    public TaggedFields? ReadUnknownTags()
    {
        TaggedFields? kept = null;
        int tag = -1;
        for (uint left = ReadUnsignedVarint(); left > 0 && !HasError; left--)
        {
            tag = ReadTag(tag, out int end);
            kept = KeepTag(kept, tag, end);
        }

        return kept;
    }

    /// <summary>Returns the memory that is counted for each array element after a string of this length. Records and
    /// error messages repeat a group id or a topic name for every element that follows it.</summary>
    public static int ElementBytesAfter(int stringBytes) => Math.Max(ElementBytes, stringBytes * sizeof(char));

    /// <summary>Adds to <see cref="DecodedBytes"/>; fails the reader beyond the limit.</summary>
    public bool TryCount(long bytes)
    {
        DecodedBytes += bytes;
        if (DecodedBytes <= MaxDecodedBytes)
        {
            return true;
        }

        Fail(WireErrorKind.TooLarge);
        return false;
    }

    /// <summary>Returns a reference without a bounds check. The caller has checked the position.</summary>
    private readonly ref readonly byte At(int at) => ref Unsafe.Add(ref MemoryMarshal.GetReference(_bytes), at);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryTake(int length, out int at)
    {
        at = _position;
        if (length <= _bytes.Length - at)
        {
            _position = at + length;
            return true;
        }

        Fail(WireErrorKind.Truncated);
        return false;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private ulong ReadLongVarint(int maxBytes)
    {
        ulong value = 0;
        for (int i = 0; i < maxBytes; i++)
        {
            if ((uint)_position >= (uint)_bytes.Length)
            {
                Fail(WireErrorKind.Truncated);
                return 0;
            }

            byte next = _bytes[_position++];
            value |= (ulong)(next & 0x7F) << (7 * i);
            if (next < 0x80)
            {
                return value;
            }
        }

        Fail(WireErrorKind.VarintTooLong);
        return 0;
    }
}
