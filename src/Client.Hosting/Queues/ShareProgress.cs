namespace KRaftSharp.Client.Hosting;

/// <summary>The progress of a whole share group in one partition, as the brokers report it.</summary>
/// <param name="Start">The offset of the oldest unfinished job.</param>
/// <param name="Finished">The number of later offsets that need no further delivery.</param>
internal sealed record ShareProgress(TopicPartition Partition, long Start, long End, long Finished)
{
    /// <summary>Returns true if the window explains why a worker gets no job from this partition.</summary>
    /// <param name="isAsking">False if the worker has no free slot, which would explain that too.</param>
    public bool FillsWindow(int window, bool isAsking) =>
        End - Start > window && (isAsking || Finished >= 0.9 * window);

    /// <summary>Returns true if jobs behind an offset have succeeded. Transaction markers count as finished too, but
    /// fill at most half of the window.</summary>
    public bool IsOvertaken(long offset, int window) => Finished - (offset - Start) >= 0.6 * window;
}
