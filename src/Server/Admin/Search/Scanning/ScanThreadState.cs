using System.Diagnostics;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>The buffers of one thread of the <c>ScanPool</c>, and its throttle: the thread measures how long it has
/// worked, and pauses for the time that <c>CpuShare</c> asks for.</summary>
internal sealed class ScanThreadState(CpuShare share) : IDisposable
{
    private const int CheckBytes = 32 * 1024;
    private static readonly TimeSpan Slice = TimeSpan.FromMicroseconds(40);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(200);

    private CancellationToken _cancellation;
    private long _workingSince = Stopwatch.GetTimestamp();
    private TimeSpan _owed;
    private long _bytes;

    public PooledBytes Chunk { get; } = new();

    public PooledBytes Decompressed { get; } = new();

    public List<int> BatchPositions { get; } = [];

    public Queue<(long Offset, long TimestampMs, int Bytes)> Matches { get; } = new();

    /// <summary>The callback for a decoder, whose work can be far more than the size of its record suggests.</summary>
    public Action Check => field ??= () => Spend(CheckBytes);

    public void Begin(CancellationToken cancellation)
    {
        (_cancellation, _workingSince) = (cancellation, Stopwatch.GetTimestamp());
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Counts processed bytes, and pauses if the thread has used its share.</summary>
    /// <exception cref="OperationCanceledException">The caller of the search is gone.</exception>
    public void Spend(int bytes)
    {
        if ((_bytes += bytes) >= CheckBytes)
        {
            _bytes = 0;
            _cancellation.ThrowIfCancellationRequested();
            if (Stopwatch.GetElapsedTime(_workingSince) >= Slice)
            {
                Pause();
            }
        }
    }

    public void Pause()
    {
        TimeSpan pause = share.PauseAfter(Stopwatch.GetElapsedTime(_workingSince));
        _owed += pause;
        if (_owed >= MinPause)
        {
            int ms = (int)_owed.TotalMilliseconds;
            _owed -= TimeSpan.FromMilliseconds(ms);
            Thread.Sleep(Math.Min(ms, (int)MaxPause.TotalMilliseconds));
        }
        else if (pause > TimeSpan.Zero)
        {
            Thread.Yield(); // a client's request may be waiting for this core
        }

        _workingSince = Stopwatch.GetTimestamp();
    }

    public void Dispose()
    {
        Chunk.Dispose();
        Decompressed.Dispose();
    }
}
