using System.Buffers.Binary;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Cli.Dump;

/// <summary>Reads the record batches of a segment or snapshot by position.</summary>
internal sealed class BatchFile(string path) : IDisposable
{
    private readonly SafeFileHandle _file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);

    public long Length => RandomAccess.GetLength(_file);

    /// <summary>The codec and checksum that the batch just read has on disk. For a message of format v0 or v1, the
    /// <c>RecordBatchView</c> does not show the stored ones.</summary>
    public (CompressionCodec Codec, uint Crc) Stored { get; private set; }

    public bool TryRead(long position, out RecordBatchView batch) => Read(position, out batch) is null;

    /// <summary>Returns the reason why no complete batch starts at the position, or null.</summary>
    public string? Read(long position, out RecordBatchView batch)
    {
        batch = default;
        Span<byte> head = stackalloc byte[RecordBatchLayout.LogOverhead];
        if (position < 0 || RandomAccess.Read(_file, head, position) < head.Length)
        {
            return "the file ends within a batch";
        }

        long size = head.Length + (long)BinaryPrimitives.ReadInt32BigEndian(head[RecordBatchLayout.LengthAt..]);
        if (size < RecordBatchLayout.SizeUpToMagic || size > Math.Min(Length - position, Array.MaxLength))
        {
            return $"invalid batch size of {size} bytes";
        }

        byte[] bytes = new byte[size];
        if (RandomAccess.Read(_file, bytes, position) < size || !RecordBatchView.TryParseStored(bytes, out batch))
        {
            return "not a valid batch";
        }

        Stored = LegacyMessage.TryParse(bytes, out LegacyMessage old)
            ? (old.Compression, old.Crc)
            : (batch.Compression, batch.Crc);
        return null;
    }

    public void Dispose() => _file.Dispose();
}
