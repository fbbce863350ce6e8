using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Tests if one node responds, and remembers when it last did. Thread-safe.</summary>
/// <remarks>Callers share the request in flight, so their number does not matter to the other node.</remarks>
internal sealed class PeerProbe(IRpcChannel channel, TimeProvider time) : IDisposable
{
    /// <summary>The wait after which a node counts as silent.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>The wait for a node that is already silent.</summary>
    public static readonly TimeSpan ShortPatience = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Task _pending = Task.CompletedTask;
    private long _sentAt;
    private long _heardMs = time.WallClockMs();
    private Failure? _failure;

    /// <summary>A second channel to the node, which is closed with the probe. It connects at its first use.</summary>
    public IRpcChannel? SlowChannel { get; init; }

    public PeerEndpoint Target => channel.Target;

    /// <summary>The timestamp of the first request that has failed since the last response, or null.</summary>
    public long? FailingSince => Volatile.Read(ref _failure)?.FirstSentAt;

    /// <summary>Words the result of a request, to follow the name of its target.</summary>
    public static string Describe(RpcStatus status) => status switch
    {
        RpcStatus.Ok => "responds",
        RpcStatus.Refused => "refuses the connection",
        RpcStatus.TimedOut => "does not respond",
        RpcStatus.UnsupportedVersion => "is not a controller listener",
        _ => "does not resolve, is unreachable or closes the connection",
    };

    /// <summary>Returns null if the node responds. Takes at most <see cref="Patience"/>.</summary>
    public async Task<UnreachableNode?> ProbeAsync()
    {
        Task pending;
        TimeSpan wait;
        lock (_lock)
        {
            pending = _pending = _pending.IsCompleted ? Send() : _pending;
            wait = _failure is { IsSlow: true } ? TimeSpan.Zero : Patience - time.GetElapsedTime(_sentAt);
        }

        await pending.WaitAsync(wait > ShortPatience ? wait : ShortPatience, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (!pending.IsCompleted && _failure is not { IsSlow: true })
            {
                Fail(RpcStatus.TimedOut, isSlow: true);
            }

            return _failure is null ? null : new UnreachableNode(Target.NodeId, _heardMs, Describe(_failure.Status));
        }
    }

    public void Dispose()
    {
        channel.Dispose();
        SlowChannel?.Dispose();
    }

    private Task Send()
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _sentAt = time.GetTimestamp();
        channel.Send(new ApiVersionsRequest(), 0, RequestTimeout, result =>
        {
            result.Dispose();
            lock (_lock)
            {
                if (result.Status == RpcStatus.Ok)
                {
                    (_heardMs, _failure) = (time.WallClockMs(), null);
                }
                else
                {
                    // The channel reports a handshake that it has given up as a closed connection.
                    bool isSlow = time.GetElapsedTime(_sentAt) >= Patience;
                    Fail(isSlow ? RpcStatus.TimedOut : result.Status, isSlow);
                }

                done.SetResult();
            }
        });
        return done.Task;
    }

    private void Fail(RpcStatus status, bool isSlow) =>
        _failure = new Failure(status, _failure?.FirstSentAt ?? _sentAt, isSlow);

    private sealed record Failure(RpcStatus Status, long FirstSentAt, bool IsSlow);
}
