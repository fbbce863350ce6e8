namespace KRaftSharp.Cli.Subjects;

/// <summary>Spaces the requests of one caller, so that the other users of a registry keep a share of its rate limit.
/// </summary>
/// <param name="perSecond">The highest rate.</param>
internal sealed class RequestPace(int perSecond, TimeProvider time)
{
    // Each request multiplies the slowdown by this factor, so a slowdown fades by half in about 70 requests.
    private const double Recovery = 0.99;

    private double _slowdown = 1;
    private long? _lastStart;

    /// <summary>Waits until the next request may start.</summary>
    public async Task WaitAsync(CancellationToken cancellation)
    {
        TimeSpan interval = TimeSpan.FromSeconds(_slowdown / perSecond);
        if (_lastStart is { } last && interval - time.GetElapsedTime(last) is { Ticks: > 0 } rest)
        {
            await Task.Delay(rest, time, cancellation);
        }

        (_lastStart, _slowdown) = (time.GetTimestamp(), Math.Max(1, _slowdown * Recovery));
    }

    /// <summary>Halves the rate, down to one request a second.</summary>
    public void SlowDown() => _slowdown = Math.Min(2 * _slowdown, perSecond);
}
