using KRaftSharp.Log.Storage;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Space;

/// <summary>A file of a <see cref="GuardedStorage"/>.</summary>
/// <remarks>A write has a position, so it is safe to repeat. A flush is not: the system may have dropped its pages.
/// </remarks>
internal class GuardedFile(IStorageFile inner, DirectorySpace space) : IStorageFile
{
    public string Path => inner.Path;

    public long Length => inner.Length;

    public static IStorageFile Of(IStorageFile file, DirectorySpace space) =>
        file is IOsFile handle ? new WithHandle(file, space, handle) : new GuardedFile(file, space);

    public int Read(Span<byte> target, long position) => inner.Read(target, position);

    public void Write(ReadOnlySpan<byte> bytes, long position)
    {
        GuardedStorage.Retry(space, bytes, (inner, position), static (bytes, to) => to.inner.Write(bytes, to.position));
        space.Wrote(bytes.Length);
    }

    public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position)
    {
        GuardedStorage.Retry(space, buffers, (inner, position), static (all, to) => to.inner.Write(all, to.position));
        long bytes = 0;
        for (int i = 0; i < buffers.Count; i++)
        {
            bytes += buffers[i].Length;
        }

        space.Wrote(bytes);
    }

    public void Truncate(long length) =>
        GuardedStorage.Retry(space, length, inner, static (length, file) => file.Truncate(length));

    public void Flush() => inner.Flush();

    public ValueTask FlushAsync() => inner.FlushAsync();

    public void Dispose() => inner.Dispose();

    private sealed class WithHandle(IStorageFile file, DirectorySpace space, IOsFile handle)
        : GuardedFile(file, space), IOsFile
    {
        public long WrittenMs => handle.WrittenMs;

        public SafeFileHandle Hold() => handle.Hold();

        public void Release() => handle.Release();
    }
}
