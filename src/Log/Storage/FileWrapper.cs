namespace KRaftSharp.Log.Storage;

/// <summary>A file that passes each call to another one.</summary>
internal abstract class FileWrapper(IStorageFile inner) : IStorageFile
{
    public string Path => inner.Path;

    public virtual long Length => inner.Length;

    /// <summary>The operating system's file behind all wrappers, or null.</summary>
    private IOsFile? OsFile { get; } = OsFileOf(inner);

    public static IOsFile? OsFileOf(IStorageFile? file) => file as IOsFile ?? (file as FileWrapper)?.OsFile;

    public virtual int Read(Span<byte> target, long position) => inner.Read(target, position);

    public virtual void Write(ReadOnlySpan<byte> bytes, long position) => inner.Write(bytes, position);

    public virtual void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position) =>
        inner.Write(buffers, position);

    public virtual void Truncate(long length) => inner.Truncate(length);

    public void Flush() => inner.Flush();

    public ValueTask FlushAsync() => inner.FlushAsync();

    public void DropCache(long position) => inner.DropCache(position);

    public void Dispose() => inner.Dispose();
}
