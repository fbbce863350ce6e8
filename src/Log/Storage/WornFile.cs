namespace KRaftSharp.Log.Storage;

/// <summary>A file of a <see cref="WornStorage"/>. A read ends before the first block that fails twice.</summary>
/// <remarks>A file whose folder was removed while it was closed is empty. That is damage, and no failed disk.</remarks>
internal sealed class WornFile(IStorageFile inner, WornStorage storage) : FileWrapper(inner)
{
    public const int BlockBytes = 4096;

    /// <summary>True once a read has ended early. The error may pass, so such a file must not be cut.</summary>
    public bool HasBadBlock { get; private set; }

    public override long Length
    {
        get
        {
            try
            {
                return base.Length;
            }
            catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
            {
                return 0;
            }
        }
    }

    public override int Read(Span<byte> target, long position)
    {
        try
        {
            return base.Read(target, position);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Io)
        {
            return ReadBlocks(target, position);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            return 0;
        }
    }

    private int ReadBlocks(Span<byte> target, long position)
    {
        int done = 0;
        try
        {
            for (int count = 1; count > 0 && done < target.Length; done += count)
            {
                int length = Math.Min(target.Length - done, BlockBytes - (int)((position + done) % BlockBytes));
                count = base.Read(target.Slice(done, length), position + done);
            }
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.Io && storage.Tolerates(Path))
        {
            HasBadBlock = true;
        }

        return done;
    }
}
