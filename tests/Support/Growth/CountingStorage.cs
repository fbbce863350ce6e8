using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Growth;

/// <summary>Real files whose use is counted. Flushes do nothing, so all work stays on the calling thread.</summary>
internal sealed class CountingStorage() : StorageWrapper(new DiskStorage()), IStorage
{
    public long ReadBytes { get; private set; }

    public long WrittenBytes { get; private set; }

    public long Reads { get; private set; }

    public override IStorageFile Open(string path, StorageOpenMode mode) => new Counted(base.Open(path, mode), this);

    public override byte[] ReadAllBytes(string path)
    {
        byte[] bytes = base.ReadAllBytes(path);
        CountRead(bytes.Length);
        return bytes;
    }

    public override void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true)
    {
        WrittenBytes += bytes.Length;
        base.WriteAtomically(path, bytes, isDurable: false);
    }

    void IStorage.SyncDirectory(string directory)
    {
    }

    Task IStorage.RunFlushesAsync(Action flushes)
    {
        flushes();
        return Task.CompletedTask;
    }

    private int CountRead(int bytes)
    {
        (Reads, ReadBytes) = (Reads + 1, ReadBytes + bytes);
        return bytes;
    }

    private sealed class Counted(IStorageFile inner, CountingStorage counts) : FileWrapper(inner), IStorageFile
    {
        public override int Read(Span<byte> target, long position) => counts.CountRead(base.Read(target, position));

        public override void Write(ReadOnlySpan<byte> bytes, long position)
        {
            counts.WrittenBytes += bytes.Length;
            base.Write(bytes, position);
        }

        void IStorageFile.Flush()
        {
        }

        ValueTask IStorageFile.FlushAsync() => default;
    }
}
