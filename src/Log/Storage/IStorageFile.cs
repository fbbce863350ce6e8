namespace KRaftSharp.Log.Storage;

/// <summary>An open file. Positions are explicit: one writer and any number of readers need no lock.</summary>
/// <remarks>Every failure is a <see cref="StorageException"/>.</remarks>
public interface IStorageFile : IDisposable
{
    string Path { get; }

    long Length { get; }

    /// <summary>Fills <paramref name="target"/> from <paramref name="position"/> on.</summary>
    /// <returns>The number of bytes read. A short read means the end of the file, or of its readable part.
    /// </returns>
    int Read(Span<byte> target, long position);

    void Write(ReadOnlySpan<byte> bytes, long position);

    /// <summary>Writes the buffers in one gathering call.</summary>
    void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position);

    /// <summary>Shortens the file, or extends it with zeros.</summary>
    void Truncate(long length);

    /// <summary>Blocks until all writes are durable. Meant for startup and shutdown.</summary>
    void Flush();

    /// <summary>Like <see cref="Flush"/>, without blocking. Completes on any thread.</summary>
    ValueTask FlushAsync();

    /// <summary>Makes later reads from a position on return what the disk has. Meant for startup.</summary>
    /// <remarks>When Linux cannot write a page, it reports that once, and keeps the page in its cache as if it were
    /// written. The next process would read it, and its flush would succeed without writing it.</remarks>
    void DropCache(long position)
    {
    }
}
