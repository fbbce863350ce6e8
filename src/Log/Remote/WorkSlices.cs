namespace KRaftSharp.Log.Remote;

/// <summary>Cuts the work of a transfer into pieces of about 0.1 ms. Without them, a producer's request that needs the
/// same core waits for a whole block, or for the next tick of the kernel.</summary>
public static class WorkSlices
{
    public const int Bytes = 256 * 1024;

    /// <summary>Offers the core to a waiting thread, and returns at once if there is none.</summary>
    public static void Pause() => Thread.Yield();

    /// <summary>Fills a buffer with one read for each piece.</summary>
    public static void Read(IObjectContent content, long position, Span<byte> buffer)
    {
        for (int done = 0; done < buffer.Length; done += Bytes)
        {
            content.Read(position + done, buffer.Slice(done, Math.Min(Bytes, buffer.Length - done)));
            Pause();
        }
    }
}
