namespace KRaftSharp.Server.Admin.Budget;

/// <summary>Estimates the CPU time that a piece of work of the <see cref="TurnQueue"/> (a turn) uses on the current
/// thread. It also ends that work if its caller has gone.</summary>
/// <remarks>It counts the bytes that the turn allocates and processes, at 2 ns each. A clock would also charge the
/// caller for the JIT compiler and for a busy machine.</remarks>
internal sealed class TurnMeter : IDisposable
{
    /// <summary>Building and sending a byte of a response costs about as much as processing this many.</summary>
    public const int PerSentByte = 4;

    private const int NanosecondsPerByte = 2;
    private const int BytesPerCheck = 25_000;
    private const int BytesPerYield = 128 * 1024;

    private static readonly ThreadLocal<TurnMeter?> Current = new();

    private readonly long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private readonly CpuShare _share;
    private readonly CancellationToken _cancellation;
    private long _bytes;
    private long _yieldedAt;

    public TurnMeter(CpuShare share, CancellationToken cancellation) =>
        (_share, _cancellation, Current.Value) = (share, cancellation, this);

    /// <summary>The bytes that the turn has allocated and processed.</summary>
    public long Bytes => GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore + _bytes;

    /// <summary>The callback that a decoder calls from time to time. Each call counts as <c>BytesPerCheck</c> processed
    /// bytes.</summary>
    public static Action SpendCheck { get; } = static () => Spend(BytesPerCheck);

    public static TimeSpan CostOf(long bytes) => new(bytes * NanosecondsPerByte / TimeSpan.NanosecondsPerTick);

    /// <summary>Counts processed bytes. Does nothing outside a turn.</summary>
    /// <exception cref="OperationCanceledException">The caller is gone.</exception>
    public static void Spend(long bytes)
    {
        if (Current.Value is { } meter && (meter._bytes += bytes) - meter._yieldedAt >= BytesPerYield)
        {
            meter._yieldedAt = meter._bytes;
            meter._cancellation.ThrowIfCancellationRequested();
            if (meter._share.HasTraffic)
            {
                Thread.Yield(); // a client's request may be waiting for this core
            }
        }
    }

    public void Dispose() => Current.Value = null;
}
