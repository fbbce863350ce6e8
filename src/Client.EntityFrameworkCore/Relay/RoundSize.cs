namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Adapts the size of a round to the rate at which Kafka takes it.</summary>
/// <remarks>Under a quota of 100 KiB/s, a round of 8 MiB would outlast its transaction, and so would each repetition.
/// Readers with <c>read_committed</c> also wait for as long as a round is open.</remarks>
internal sealed class RoundSize(int maxRows)
{
    private const long MinBytes = 16 << 10;
    private const long FirstBytes = 64 << 10;
    private const long MaxBytes = 2 << 20;
    private const int FirstRows = 16;
    private const int Step = 4;
    private const double TargetSeconds = 3;

    private long? _bytesPerRow;

    /// <summary>The size at which a round takes no further row.</summary>
    public long Bytes { get; private set; } = FirstBytes;

    /// <summary>The rows to ask for. Some providers buffer a whole result, so it follows the size of a row.</summary>
    public int Rows => (int)Math.Clamp(Bytes / _bytesPerRow ?? FirstRows, 1, maxRows);

    public static long Of(KafkaOutboxRow row) =>
        1L + (row.Key?.Length ?? 0) + (row.Value?.Length ?? 0) + (row.Headers?.Length ?? 0);

    /// <summary>Learns the size of the rows from a round that was full.</summary>
    public void OnFull(int rows, long bytes) => _bytesPerRow = bytes / rows;

    /// <param name="time">The time until Kafka had acknowledged all records.</param>
    public void OnSent(long bytes, TimeSpan time)
    {
        // A small, quick round says nothing about the rate. A quota allows a burst, so the size grows only in steps.
        if (time.TotalSeconds > TargetSeconds || bytes > Bytes / Step)
        {
            double fitting = bytes * TargetSeconds / Math.Max(time.TotalSeconds, 0.001);
            Bytes = Math.Clamp((long)Math.Min(fitting, Step * Bytes), MinBytes, MaxBytes);
        }
    }

    public void OnFailed() => Bytes = Math.Clamp(Bytes / Step, MinBytes, FirstBytes);
}
