using System.Buffers.Binary;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Simulation.Disk;

/// <summary>One file: its cached content, its durable content and the unsynced operations. The cache survives a process
/// crash. After a power loss, any part of the unsynced operations can be missing.</summary>
internal sealed class SimFile
{
    public const int SectorBytes = 512;

    private readonly List<PendingOperation> _pending = [];
    private Content _cache = new();
    private Content _durable = new();
    private long _nextSequence;

    public long Length => _cache.Length;

    public long DurableLength => _durable.Length;

    public int PendingCount => _pending.Count;

    /// <summary>A position that the node cannot read until it is written or cut off, or null.</summary>
    public long? BadByte { get; set; }

    public int Read(Span<byte> target, long position)
    {
        return _cache.Read(target, position);
    }

    public void Write(ReadOnlySpan<byte> bytes, long position)
    {
        BadByte = BadByte >= position && BadByte < position + bytes.Length ? null : BadByte;
        _cache.Write(bytes, position);
        _pending.Add(new PendingOperation(_nextSequence++, position, bytes.ToArray()));
    }

    public void Truncate(long length)
    {
        BadByte = BadByte >= length ? null : BadByte;
        _cache.SetLength(length);
        _pending.Add(new PendingOperation(_nextSequence++, length, null));
    }

    /// <summary>
    /// The mark to give to <see cref="CompleteFlush"/>: a sync covers what was written before it began.
    /// </summary>
    public long BeginFlush()
    {
        return _nextSequence;
    }

    public void CompleteFlush(long mark)
    {
        int covered = 0;
        while (covered < _pending.Count && _pending[covered].Sequence < mark)
        {
            _pending[covered++].ApplyTo(_durable);
        }

        _pending.RemoveRange(0, covered);
    }

    /// <summary>Does what Linux does when it cannot write: the unsynced bytes stay in the cache, but count as written,
    /// so no later sync writes them. The file's size still reaches the disk.</summary>
    public void FailFlush()
    {
        Content sized = _durable.Copy();
        for (int i = 0; i < _pending.Count; i++)
        {
            _pending[i].ApplyTo(sized);
            _pending[i] = _pending[i] with { Position = sized.Length, Bytes = null };
        }
    }

    /// <summary>Makes the bytes of failed flushes vanish from a position on. Unsynced writes stay.</summary>
    public void DropCache(long position)
    {
        Content written = _durable.Copy();
        _pending.ForEach(operation => operation.ApplyTo(written));
        byte[] rest = new byte[Math.Max(0, written.Length - position)];
        written.Read(rest, position);
        _cache.Write(rest, Math.Min(position, written.Length));
    }

    /// <summary>Flushes the file and corrupts its durable content.</summary>
    /// <param name="isLog">True if the file holds record batches. Flips in offsets and leader epochs would be
    /// undetectable, so they go to the checksum instead.</param>
    public void FlipBits(int count, Prng random, bool isLog = false)
    {
        CompleteFlush(BeginFlush());
        for (; count > 0; count--)
        {
            int position = random.Below((int)_durable.Length);
            position = isLog ? Checked(position) : position;
            Span<byte> flipped = [0];
            _durable.Read(flipped, position);
            flipped[0] ^= (byte)(1 << random.Below(8));
            _durable.Write(flipped, position);
        }

        _cache = _durable.Copy();
    }

    /// <summary>Simulates a power loss, which discards unsynced writes according to <paramref name="loss"/>.</summary>
    public void LoseMachine(CrashLoss loss, Prng random)
    {
        int kept = loss switch
        {
            CrashLoss.Everything => 0,
            CrashLoss.Nothing => _pending.Count,
            _ => random.Below(_pending.Count + 1),
        };
        if (loss == CrashLoss.Scattered)
        {
            foreach (PendingOperation operation in _pending)
            {
                operation.ApplySectorsTo(_durable, random);
            }
        }
        else
        {
            for (int i = 0; i < kept; i++)
            {
                _pending[i].ApplyTo(_durable);
            }

            if (loss == CrashLoss.Torn && kept < _pending.Count)
            {
                _pending[kept].ApplyTornTo(_durable, random);
            }
        }

        _pending.Clear();
        _cache = _durable.Copy();
    }

    /// <summary>Moves a position that the batch checksum does not cover into the checksum field.</summary>
    private int Checked(int position)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        for (long start = 0; start + RecordBatchLayout.HeaderSize <= _durable.Length;)
        {
            _durable.Read(length, start + RecordBatchLayout.LengthAt);
            long end = start + RecordBatchLayout.LogOverhead + BinaryPrimitives.ReadInt32BigEndian(length);
            if (position < end || end <= start)
            {
                long at = position - start;
                return at is < RecordBatchLayout.LengthAt
                    or (>= RecordBatchLayout.PartitionLeaderEpochAt and < RecordBatchLayout.MagicAt)
                    ? (int)start + RecordBatchLayout.CrcAt + (int)(at % sizeof(int))
                    : position;
            }

            start = end;
        }

        return position;
    }

    /// <summary>A write at a position, or a truncation if <paramref name="Bytes"/> is null.</summary>
    private sealed record PendingOperation(long Sequence, long Position, byte[]? Bytes)
    {
        public void ApplyTo(Content content)
        {
            if (Bytes is null)
            {
                content.SetLength(Position);
            }
            else
            {
                content.Write(Bytes, Position);
            }
        }

        /// <summary>Applies random sectors. The file can grow with zeros in place of lost ones.</summary>
        public void ApplySectorsTo(Content content, Prng random)
        {
            if (Bytes is null)
            {
                if (random.Below(2) == 0)
                {
                    content.SetLength(Position);
                }

                return;
            }

            for (int from = 0; from < Bytes.Length; from = NextSector(from))
            {
                int to = NextSector(from);
                if (random.Below(2) == 0)
                {
                    content.Write(Bytes.AsSpan(from..to), Position + from);
                }
                else if (random.Below(4) == 0)
                {
                    content.Grow(Position + to);
                }
            }
        }

        /// <summary>Applies a random prefix of the bytes.</summary>
        public void ApplyTornTo(Content content, Prng random)
        {
            if (Bytes is { Length: > 0 })
            {
                content.Write(Bytes.AsSpan(0, random.Below(Bytes.Length)), Position);
            }
        }

        private int NextSector(int from) =>
            Math.Min(Bytes!.Length, (int)((Position + from) / SectorBytes * SectorBytes + SectorBytes - Position));
    }

    private sealed class Content
    {
        private byte[] _bytes = [];

        public long Length { get; private set; }

        public int Read(Span<byte> target, long position)
        {
            int count = (int)Math.Clamp(Length - position, 0, target.Length);
            _bytes.AsSpan((int)Math.Min(position, Length), count).CopyTo(target);
            return count;
        }

        public void Write(ReadOnlySpan<byte> bytes, long position)
        {
            Grow(position + bytes.Length);
            bytes.CopyTo(_bytes.AsSpan((int)position));
        }

        public void Grow(long length)
        {
            if (length > Length)
            {
                SetLength(length);
            }
        }

        public void SetLength(long length)
        {
            if (length > _bytes.Length)
            {
                Array.Resize(ref _bytes, (int)Math.Max(length, Math.Max(1024, _bytes.Length * 2L)));
            }

            if (length < Length)
            {
                _bytes.AsSpan((int)length..(int)Length).Clear();
            }

            Length = length;
        }

        public Content Copy() => new() { _bytes = _bytes.AsSpan(0, (int)Length).ToArray(), Length = Length };
    }
}
