using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Cuts Protobuf's bytes into tags and values.</summary>
internal struct TagReader(ArraySegment<byte> bytes, WorkLimit limit)
{
    private ArraySegment<byte> _rest = bytes;

    public readonly bool IsAtEnd => _rest.Count == 0;

    /// <summary>The position in the array that holds the bytes.</summary>
    public readonly int Offset => _rest.Offset;

    public static WireType WireOf(uint tag) => (WireType)(tag & 7);

    public uint ReadTag() => ReadVarint() is >= 8 and <= uint.MaxValue and var tag ? (uint)tag : throw InvalidTag();

    /// <summary>Returns the bytes of the value after a tag, without its length or the end tag of a group.</summary>
    public ArraySegment<byte> ReadValue(uint tag, int depth = 0)
    {
        limit.Step();
        ArraySegment<byte> start = _rest;
        switch (WireOf(tag))
        {
            case WireType.Varint:
                ReadVarint();
                return start[..^_rest.Count];
            case WireType.Fixed64:
                return Take(8);
            case WireType.Fixed32:
                return Take(4);
            case WireType.Sized:
                return Take((long)ReadVarint());
            case WireType.GroupStart:
                while (true)
                {
                    ArraySegment<byte> content = start[..^_rest.Count];
                    uint inner = ReadTag();
                    if (inner >> 3 == tag >> 3 && WireOf(inner) == WireType.GroupEnd)
                    {
                        return content;
                    }

                    ReadValue(inner, WorkLimit.Deeper(depth));
                }

            default:
                throw InvalidTag();
        }
    }

    private static FormatException InvalidTag() => new("the data has an invalid Protobuf tag");

    private ulong ReadVarint()
    {
        ReadOnlySpan<byte> span = _rest;
        ulong value = PayloadBytes.ReadVarint(ref span);
        _rest = _rest[^span.Length..];
        return value;
    }

    private ArraySegment<byte> Take(long count)
    {
        ReadOnlySpan<byte> span = _rest;
        ArraySegment<byte> taken = _rest[..PayloadBytes.Take(ref span, count).Length];
        _rest = _rest[taken.Count..];
        return taken;
    }
}
