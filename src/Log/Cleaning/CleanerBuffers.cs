namespace KRaftSharp.Log.Cleaning;

/// <summary>One thread's share of the memory that cleaners may use.</summary>
internal readonly record struct CleanerBuffers(long MapBytes, double LoadFactor, int IoBytes)
{
    private const int MinIoBytes = 4096;

    public static CleanerBuffers Of(CleanerOptions options)
    {
        int threads = Math.Max(1, options.Threads);
        long mapBytes = Math.Min(options.DedupeBufferBytes, options.HeapLimitBytes / 8 ?? long.MaxValue);

        // One buffer for reading, one for writing.
        return new CleanerBuffers(
            mapBytes / threads, options.LoadFactor, Math.Max(MinIoBytes, options.IoBufferBytes / threads / 2));
    }
}
