using System.Buffers;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>The bytes of one Protobuf message. Nested messages share the buffer.</summary>
internal sealed class TagWriter(WorkLimit limit) : IBufferWriter<byte>
{
    private const int MinCapacity = 256;

    private byte[] _buffer = [];
    private int _length;

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _length);

    public void Scalar(int number, WireType wire, ulong bits)
    {
        Open(number, wire);
        Bits(wire, bits);
    }

    /// <summary>Writes a number without a tag, as the items of a packed field have it.</summary>
    public void Bits(WireType wire, ulong bits)
    {
        if (wire == WireType.Varint)
        {
            PayloadBytes.WriteVarint(this, bits);
        }
        else
        {
            PayloadBytes.WriteFixed(this, bits, wire == WireType.Fixed32 ? 4 : 8);
        }
    }

    public void Sized(int number, ReadOnlySpan<byte> bytes)
    {
        Open(number);
        Bits(WireType.Varint, (ulong)bytes.Length);
        Raw(bytes);
    }

    public void Raw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(GetSpan(bytes.Length));
        Advance(bytes.Length);
    }

    /// <summary>Writes the tag of a value with content, and returns the position for <see cref="Close"/>.</summary>
    public int Open(int number, WireType wire = WireType.Sized)
    {
        Bits(WireType.Varint, ((uint)number << 3) | (uint)wire);
        return _length;
    }

    /// <summary>Ends a group, or puts the length in front of the content.</summary>
    public void Close(int start, int number, WireType wire = WireType.Sized)
    {
        if (wire == WireType.GroupStart)
        {
            Open(number, WireType.GroupEnd);
            return;
        }

        int size = _length - start;
        limit.Scan(size);
        Bits(WireType.Varint, (ulong)size);
        Span<byte> all = _buffer.AsSpan(start.._length);
        Span<byte> prefix = stackalloc byte[all.Length - size];
        all[size..].CopyTo(prefix);
        all[..size].CopyTo(all[prefix.Length..]);
        prefix.CopyTo(all);
    }

    /// <summary>Removes the field that was written last, which begins at <c>start</c>, if its value is zero or
    /// empty.</summary>
    public void RemoveIfZero(int start)
    {
        ReadOnlySpan<byte> field = Written[start..];
        PayloadBytes.ReadVarint(ref field);
        _length = field.ContainsAnyExcept((byte)0) ? _length : start;
    }

    public void Advance(int count) => _length += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_buffer.Length - _length <= sizeHint)
        {
            long capacity = Math.Max((long)_length + sizeHint + MinCapacity, 2L * _buffer.Length);
            limit.Hold(capacity - _buffer.Length);
            Array.Resize(ref _buffer, (int)Math.Min(capacity, Array.MaxLength));
        }

        return _buffer.AsMemory(_length);
    }
}
