using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests;

/// <summary>One caller's way to a store, with delays, errors and lost responses.</summary>
/// <remarks>Deterministic: it resumes inside the callbacks of its clocks, and draws from its own generator.</remarks>
/// <param name="time">The caller's clock, which delivers the responses.</param>
internal sealed class FaultyStore(IObjectStore inner, TimeProvider time, Prng random) : StoreWrapper(inner)
{
    public StoreFaults Faults { get; init; } = new();

    /// <summary>The clock that delivers the requests. One that outlives the caller completes the calls of a crashed
    /// node.</summary>
    public TimeProvider StoreTime { get => field ?? time; init; }

    /// <remarks>A request that has left is in the network: neither its caller's files nor its token can stop it.
    /// </remarks>
    public override async Task WriteAsync(string key, IObjectContent content, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        byte[] bytes = new byte[content.Length];
        content.Read(0, bytes);
        await base.WriteAsync(key, new BytesContent(bytes), CancellationToken.None);
        cancellation.ThrowIfCancellationRequested();
    }

    protected override async Task<T> CallAsync<T>(StoreCall call, string key, long size, Func<Task<T>> run)
    {
        Faults.Count(call);
        (int minMs, int maxMs) = Faults.DelayMs;
        int delayMs = random.Between(minMs, maxMs);
        bool isLate = call is StoreCall.Write or StoreCall.Create or StoreCall.Delete && Happens(Faults.LateShare);
        bool isLost = Happens(Faults.LostShare);
        ObjectStoreError? error = Faults.Outage ?? (Happens(Faults.ErrorShare) ? ObjectStoreError.Unavailable : null);
        if (error is null && isLate)
        {
            _ = LandLateAsync(run, delayMs + Faults.LateMs);
        }

        if (error is not null || isLate)
        {
            await WaitAsync(time, delayMs);
            throw Failure(error ?? ObjectStoreError.Unavailable, call, key);
        }

        await WaitAsync(StoreTime, delayMs / 2);
        await (Faults.Before?.Invoke(call, key) ?? Task.CompletedTask);
        T result;
        try
        {
            result = await run();
        }
        finally
        {
            await WaitAsync(time, delayMs - (delayMs / 2));
        }

        await (Faults.After?.Invoke(call, key) ?? Task.CompletedTask);
        return isLost ? throw Failure(ObjectStoreError.Unavailable, call, key) : result;
    }

    private static Task WaitAsync(TimeProvider clock, int ms) => ms > 0 ? clock.DelayAsync(ms) : Task.CompletedTask;

    private async Task LandLateAsync(Func<Task> run, int delayMs)
    {
        await WaitAsync(StoreTime, delayMs);
        await run();
    }

    private bool Happens(double share) => share > 0 && random.NextDouble() < share;

    private ObjectStoreException Failure(ObjectStoreError error, StoreCall call, string key) =>
        StoreErrors.Of(error, this, call.ToString().ToLowerInvariant(), key, "injected");
}
