using System.Collections.Concurrent;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer;

/// <summary>Queues a consumer's responses until its next poll. They arrive on the threads of the connections, but their
/// handlers run within a poll, so the consumer's state needs no lock.</summary>
internal sealed class Inbox(ClientRuntime runtime) : IAsyncDisposable
{
    private readonly ConcurrentQueue<(BrokerResponse? Response, Action Handle)> _responses = new();
    private readonly AsyncSignal _signal = new(runtime);
    private ITimer? _timer;
    private volatile bool _isClosed;

    /// <summary>Returns the time at which a poll ends. With <see cref="Timeout.InfiniteTimeSpan"/>, that time is never
    /// reached.</summary>
    public static long DeadlineMs(long nowMs, TimeSpan timeout) =>
        nowMs + (long)(timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout).TotalMilliseconds;

    /// <summary>Registers a handler that <see cref="Drain"/> runs for the response. The handler disposes it.</summary>
    public void Expect(Task<BrokerResponse> pending, Action<BrokerResponse> handle) =>
        _ = ReceiveAsync(pending, handle);

    /// <summary>Registers a handler that <see cref="Drain"/> runs for the task's result or error.</summary>
    public void Expect<T>(Task<T> pending, Action<T?, KafkaException?> handle) =>
        _ = ReceiveEndAsync(pending, handle);

    public void Drain()
    {
        while (_responses.TryDequeue(out (BrokerResponse? Response, Action Handle) response))
        {
            response.Handle();
        }
    }

    /// <summary>Returns true if a response or a wake-up has arrived since the last wait, and clears that
    /// signal.</summary>
    public bool TakeWakeUp() => _signal.TryReset();

    /// <summary>Replaces the time of the next wake-up.</summary>
    public void WakeAt(long untilMs)
    {
        _timer ??= runtime.Time.CreateTimer(
            static state => ((AsyncSignal)state!).Set(), _signal, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(
            TimeSpan.FromMilliseconds(Math.Clamp(untilMs - runtime.NowMs, 1, int.MaxValue)), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Waits for a response, a wake-up or the given time.</summary>
    public async ValueTask WaitUntilAsync(long untilMs, CancellationToken cancellation)
    {
        WakeAt(untilMs);
        using CancellationTokenRegistration registration = cancellation.UnsafeRegister(
            static state => ((AsyncSignal)state!).Set(), _signal);
        await _signal.WaitAsync().NoContext();
        cancellation.ThrowIfCancellationRequested();
        if (_isClosed)
        {
            throw new ObjectDisposedException(null, "the consumer was closed while this call was waiting");
        }
    }

    /// <summary>Fails the wait that is in progress, which no timer would end after the consumer is closed.</summary>
    public void Close()
    {
        _isClosed = true;
        _signal.Set();
    }

    public void Wake() => _signal.Set();

    public async ValueTask DisposeAsync()
    {
        if (_timer is not null)
        {
            await _timer.DisposeAsync().NoContext();
        }

        while (_responses.TryDequeue(out (BrokerResponse? Response, Action Handle) response))
        {
            response.Response?.Dispose();
        }
    }

    private async Task ReceiveAsync(Task<BrokerResponse> pending, Action<BrokerResponse> handle)
    {
        BrokerResponse response = await pending.NoContext();
        response.ArrivedMs = runtime.NowMs;
        _responses.Enqueue((response, () => handle(response)));
        _signal.Set();
    }

    private async Task ReceiveEndAsync<T>(Task<T> pending, Action<T?, KafkaException?> handle)
    {
        T? result = default;
        KafkaException? failure = null;
        try
        {
            result = await pending.NoContext();
        }
        catch (KafkaException error)
        {
            failure = error;
        }
        catch (ObjectDisposedException)
        {
            failure = new KafkaException(ErrorCode.NetworkException, "the client is closed");
        }
        catch (Exception error)
        {
            failure = new KafkaException(error.Message, error);
        }

        _responses.Enqueue((null, () => handle(result, failure)));
        _signal.Set();
    }
}
