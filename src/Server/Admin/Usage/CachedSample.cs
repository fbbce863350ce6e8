using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>A value that is costly to sample, shared by all callers. Thread-safe.</summary>
internal sealed class CachedSample<T>(Func<Task<T?>> sample, TimeProvider time)
    where T : class
{
    private readonly Lock _lock = new();
    private Task _refresh = Task.CompletedTask;
    private (T? Value, long At, TimeSpan Cost)? _last;

    /// <summary>Returns a recent value. If a new sample is slow, returns the previous one.</summary>
    /// <param name="costFactor">A value is reused for this multiple of its sampling time, from 0.5 to 30 s.</param>
    /// <returns>Null if there is no value from the last minute.</returns>
    public async Task<T?> GetAsync(int costFactor = 4)
    {
        Task refresh;
        lock (_lock)
        {
            double maxAge = Math.Clamp(_last?.Cost.TotalSeconds * costFactor ?? 0, 0.5, 30);
            if (_refresh.IsCompleted && Recent(maxAge) is null)
            {
                _refresh = Task.Run(RefreshAsync);
            }

            refresh = _refresh;
        }

        TimeSpan wait = TimeSpan.FromSeconds(Recent(60) is null ? 3 : 0.1);
        await await Task.WhenAny(refresh, Task.Delay(wait, time));
        return Recent(60);
    }

    /// <summary>Returns the last value if it is younger than this, and takes no sample.</summary>
    public T? Recent(double seconds)
    {
        lock (_lock)
        {
            return _last is { } last && time.GetElapsedTime(last.At).TotalSeconds < seconds ? last.Value : null;
        }
    }

    private async Task RefreshAsync()
    {
        using IDisposable scope = AdminCaller.AsNode();
        long start = time.GetTimestamp();
        T? value = await sample();
        lock (_lock)
        {
            _last = (value, time.GetTimestamp(), time.GetElapsedTime(start));
        }
    }
}
