using System.Buffers.Binary;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>A file that says how far the metadata log was flushed at least. Invalid bytes before that point are
/// damage, and not a write that a crash interrupted.</summary>
/// <remarks>An old, lower point is still true, so raising it needs no flush. The file has two entries, and
/// only the first is raised. If that write is torn, the second is still valid.</remarks>
/// <param name="name">The file's name. The class also stores other offsets that only grow, such as the commit point of
/// <c>HistoryFiles</c>.</param>
internal sealed class FlushPointFile(IStorage storage, string directory, string name = FlushPointFile.FileName)
    : IDisposable
{
    public const string FileName = "kraftsharp-flush-point";

    /// <summary>The name of a second copy of the file, outside the metadata folder. If the copy has a later point than
    /// the file inside, somebody has replaced the folder by an older one.</summary>
    public const string CopyName = "kraftsharp-metadata-flush-point";

    private const int EpochAt = 8;
    private const int ClosedAt = 12;
    private const int CrcAt = 13;
    private const int Size = 17;

    private readonly IStorageFile _file = storage.Open($"{directory}/{name}", StorageOpenMode.OpenOrCreate);

    public LogPoint Point { get; private set; }

    /// <summary>A second file that gets each change.</summary>
    public FlushPointFile? Copy { get; init; }

    /// <summary>Returns null if the file is missing or damaged.</summary>
    public static (LogPoint Point, bool IsClosed)? Read(IStorage storage, string directory, string name = FileName)
    {
        string path = $"{directory}/{name}";
        ReadOnlySpan<byte> bytes = storage.FileExists(path) ? storage.ReadAllBytes(path) : [];
        return Parse(bytes) ?? Parse(bytes[Math.Min(Size, bytes.Length)..]);
    }

    /// <summary>Records a finished flush, without waiting for the disk.</summary>
    public void Raise(LogPoint point)
    {
        Write(point, isClosed: false, position: 0);
        Copy?.Raise(point);
    }

    /// <summary>Records a point durably.</summary>
    /// <param name="isClosed">True if this process appends nothing more.</param>
    public void Set(LogPoint point, bool isClosed = false)
    {
        Write(point, isClosed, position: 0);
        Write(point, isClosed, position: Size);
        _file.Flush();
        Copy?.Set(point, isClosed);
    }

    public void Dispose()
    {
        _file.Dispose();
        Copy?.Dispose();
    }

    private static (LogPoint Point, bool IsClosed)? Parse(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < Size
            || BinaryPrimitives.ReadUInt32BigEndian(bytes[CrcAt..]) != Crc32C.Compute(bytes[..CrcAt]))
        {
            return null;
        }

        int epoch = BinaryPrimitives.ReadInt32BigEndian(bytes[EpochAt..]);
        return (new LogPoint(epoch, BinaryPrimitives.ReadInt64BigEndian(bytes)), bytes[ClosedAt] != 0);
    }

    private void Write(LogPoint point, bool isClosed, int position)
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteInt64BigEndian(bytes, point.EndOffset);
        BinaryPrimitives.WriteInt32BigEndian(bytes[EpochAt..], point.Epoch);
        bytes[ClosedAt] = isClosed ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt32BigEndian(bytes[CrcAt..], Crc32C.Compute(bytes[..CrcAt]));
        _file.Write(bytes, position);
        Point = point;
    }
}
