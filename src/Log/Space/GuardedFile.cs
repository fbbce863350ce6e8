using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Space;

/// <summary>A file of a <see cref="GuardedStorage"/>.</summary>
/// <remarks>A write has a position, so it is safe to repeat. A flush is not: the system may have dropped its pages.
/// </remarks>
internal sealed class GuardedFile(IStorageFile inner, DirectorySpace space) : FileWrapper(inner)
{
    private readonly IStorageFile _file = inner;

    public override void Write(ReadOnlySpan<byte> bytes, long position)
    {
        GuardedStorage.Retry(space, bytes, (_file, position), static (bytes, to) => to._file.Write(bytes, to.position));
        space.Wrote(bytes.Length);
    }

    public override void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position)
    {
        GuardedStorage.Retry(space, buffers, (_file, position), static (all, to) => to._file.Write(all, to.position));
        long bytes = 0;
        for (int i = 0; i < buffers.Count; i++)
        {
            bytes += buffers[i].Length;
        }

        space.Wrote(bytes);
    }

    public override void Truncate(long length) =>
        GuardedStorage.Retry(space, length, _file, static (length, file) => file.Truncate(length));
}
