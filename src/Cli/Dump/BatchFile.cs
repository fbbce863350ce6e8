using System.Buffers.Binary;
using KRaftSharp.Protocol.Records;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Cli.Dump;

/// <summary>Reads the record batches of a segment or snapshot by position.</summary>
internal sealed class BatchFile(string path) : IDisposable
{
    private readonly SafeFileHandle _file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);

    public long Length => RandomAccess.GetLength(_file);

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
        if (size < RecordBatchLayout.HeaderSize || size > Math.Min(Length - position, Array.MaxLength))
        {
            return $"invalid batch size of {size} bytes";
        }

        byte[] bytes = new byte[size];
        bool isBatch = RandomAccess.Read(_file, bytes, position) == size && RecordBatchView.TryParse(bytes, out batch);
        return isBatch ? null : "not a valid batch of message format 2";
    }

    public void Dispose() => _file.Dispose();
}
