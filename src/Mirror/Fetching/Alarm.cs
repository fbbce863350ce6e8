namespace KRaftSharp.Mirror.Fetching;

/// <summary>The pause of one loop, which any thread can end early. The loop resumes in the timer's callback, never on
/// the thread that rings.</summary>
internal sealed class Alarm(TimeProvider time)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private ITimer? _timer;
    private bool _isRung;

    public void Ring()
    {
        lock (_lock)
        {
            if (!_isRung)
            {
                _isRung = true;
                _timer?.Change(Soon, Timeout.InfiniteTimeSpan);
            }
        }
    }

    public async Task WaitAsync(long delayMs)
    {
        TaskCompletionSource elapsed = new();
        using ITimer timer = time.CreateTimer(
            _ => elapsed.TrySetResult(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        lock (_lock)
        {
            _timer = timer;
            timer.Change(_isRung ? Soon : TimeSpan.FromMilliseconds(Math.Max(1, delayMs)), Timeout.InfiniteTimeSpan);
        }

        await elapsed.Task;
        lock (_lock)
        {
            (_timer, _isRung) = (null, false);
        }
    }
}
