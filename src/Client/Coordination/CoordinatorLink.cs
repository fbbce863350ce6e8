using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Coordination;

/// <summary>Sends requests to the current coordinator of one group or transactional id.</summary>
/// <remarks>Thread-safe. The coordinator's address is cached until an error invalidates it.</remarks>
internal sealed class CoordinatorLink(
    ClusterClient cluster, CoordinatorKind kind, string key, ChannelLane lane = ChannelLane.Shared)
{
    private static readonly TimeSpan MaxLeaveTime = TimeSpan.FromSeconds(5);

    private CachedAddress? _cached;
    private Lazy<long>? _closeDeadlineMs;

    /// <summary>The result of the last attempt of <see cref="CallAsync"/>.</summary>
    public ErrorCode LastError { get; private set; }

    /// <summary>Returns the timeout for the last requests of a member that leaves. It is short, because the brokers
    /// also notice by themselves that a member is gone.</summary>
    public static TimeSpan LeaveTimeout(ClientOptions options) =>
        options.RequestTimeout < MaxLeaveTime ? options.RequestTimeout : MaxLeaveTime;

    /// <summary>Sets one timeout for all further calls together, when the consumer closes. The time counts from the
    /// first of those calls, so that an application that finishes its work first can still commit it.</summary>
    public void CloseWithin(TimeSpan timeout) => _closeDeadlineMs = timeout == Timeout.InfiniteTimeSpan
        ? null
        : new Lazy<long>(() => cluster.Runtime.NowMs + (long)timeout.TotalMilliseconds);

    /// <summary>Sends a request and retries retriable errors until the deadline.</summary>
    /// <param name="request">A request that is safe to repeat.</param>
    /// <param name="errorOf">Extracts the error code from a response.</param>
    /// <param name="deadlineMs">On the runtime's clock.</param>
    /// <param name="cancellation">Ends the wait. A request that was sent can still take effect.</param>
    /// <exception cref="KafkaException">A final error, or the last error before the deadline.</exception>
    public async Task<T> CallAsync<T>(
        IApiMessage request, VersionRange versions, Func<T, ErrorCode> errorOf, long deadlineMs,
        CancellationToken cancellation)
        where T : class, IApiMessage
    {
        deadlineMs = Limited(deadlineMs);
        for (int attempt = 1; ; attempt++)
        {
            cancellation.ThrowIfCancellationRequested();
            (ErrorCode error, string? message, T? response) =
                await TryAsync(request, versions, errorOf, deadlineMs, cancellation).NoContext();
            LastError = error;
            if (response is not null && error == ErrorCode.None)
            {
                return response;
            }

            InvalidateIfMoved(error);
            if (!ErrorCodes.IsRetriable(error))
            {
                throw new KafkaException(error, message);
            }

            await cluster.BackOffAsync(
                attempt, deadlineMs,
                $"the coordinator of '{key}' did not complete {request.Key} in time: "
                    + (message ?? ErrorCodes.Message(error)),
                cancellation).NoContext();
        }
    }

    /// <summary>Sends the request with which a member leaves its group. Waits briefly for the response, and ignores its
    /// result.</summary>
    public async Task NotifyAsync(IApiMessage request, VersionRange versions, CancellationToken cancellation)
    {
        TimeSpan timeout = LeaveTimeout(cluster.Options);
        long deadlineMs = Limited(cluster.Runtime.NowMs + (long)timeout.TotalMilliseconds);
        await cluster.WithinAsync(SendQuietlyAsync(), deadlineMs, address: null, cancellation).Settled();

        // It can outlast the wait, and nobody would then observe its exception.
        async Task SendQuietlyAsync() =>
            await SendAcrossMoveAsync(request, versions, timeout, deadlineMs, cancellation).Settled();
    }

    /// <summary>Sends a request without retries.</summary>
    /// <param name="abandoned">Keeps the request from being sent late, when it could overtake a newer one.</param>
    /// <returns>An error, or a response. The caller disposes it and passes its error to
    /// <see cref="InvalidateIfMoved"/>.</returns>
    public async Task<(ErrorCode Error, string? Reason, BrokerResponse? Response)> SendAsync(
        IApiMessage request, VersionRange versions, TimeSpan timeout, CancellationToken abandoned = default)
    {
        CoordinatorLookupResult place = await LocateAsync().NoContext();
        if (place.Address is not { } address)
        {
            return (place.Error, place.Message, null);
        }

        abandoned.ThrowIfCancellationRequested();
        BrokerResponse response =
            await cluster.ChannelTo(address, lane).SendAsync(request, versions, timeout).NoContext();
        if (response.Message is not null)
        {
            return (ErrorCode.None, null, response);
        }

        response.Dispose();
        InvalidateIfMoved(response.TransportError);
        return (response.TransportError, response.Reason, null);
    }

    /// <summary>Invalidates the cached address if the error suggests that the coordinator has moved.</summary>
    public void InvalidateIfMoved(ErrorCode error)
    {
        if (error is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.NetworkException
            or ErrorCode.RequestTimedOut)
        {
            Volatile.Write(ref _cached, null);
        }
    }

    /// <summary>Invalidates the cached address unless another link to the same coordinator has it too. A link that is
    /// seldom used can still have a former coordinator, whose machine may never respond.</summary>
    public void InvalidateUnlessSharedBy(CoordinatorLink other)
    {
        if (Volatile.Read(ref _cached) != Volatile.Read(ref other._cached))
        {
            Volatile.Write(ref _cached, null);
        }
    }

    /// <summary>Follows a coordinator that has moved or stopped, because otherwise the group would wait for the
    /// member's session to end. A lookup that reaches no broker ends it, so that a close does not wait for a dead
    /// cluster.</summary>
    private async Task SendAcrossMoveAsync(
        IApiMessage request, VersionRange versions, TimeSpan timeout, long deadlineMs, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            CoordinatorLookupResult place = await LocateAsync().NoContext();
            ErrorCode error = place.Error;
            if (place.Address is { } address)
            {
                using BrokerResponse response =
                    await cluster.ChannelTo(address, lane).SendAsync(request, versions, timeout).NoContext();
                error = response.TransportError == ErrorCode.NetworkException
                    ? ErrorCode.CoordinatorNotAvailable
                    : MemberResponses.ErrorOf(response.Message);
            }

            if (error is not (ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable
                or ErrorCode.CoordinatorLoadInProgress))
            {
                return;
            }

            InvalidateIfMoved(error);
            await cluster.BackOffAsync(attempt, deadlineMs, "the coordinator still moves", cancellation).NoContext();
        }
    }

    private async ValueTask<CoordinatorLookupResult> LocateAsync()
    {
        if (Volatile.Read(ref _cached) is { } cached)
        {
            return new CoordinatorLookupResult(key, cached.Address, ErrorCode.None, null);
        }

        CoordinatorLookupResult found = (await CoordinatorLookup.FindAsync(cluster, kind, [key]).NoContext())[0];
        if (found.Address is { } address)
        {
            Volatile.Write(ref _cached, new CachedAddress(address));
        }

        return found;
    }

    private long Limited(long deadlineMs) => Math.Min(deadlineMs, _closeDeadlineMs?.Value ?? long.MaxValue);

    private async Task<(ErrorCode Error, string? Message, T? Answer)> TryAsync<T>(
        IApiMessage request, VersionRange versions, Func<T, ErrorCode> errorOf, long deadlineMs,
        CancellationToken cancellation)
        where T : class, IApiMessage
    {
        using CancellationTokenSource abandon = new();
        try
        {
            (ErrorCode error, string? message, BrokerResponse? response) = await cluster.WithinAsync(
                SendAsync(request, versions, cluster.Options.RequestTimeout, abandon.Token), deadlineMs,
                _cached?.Address, cancellation).NoContext();
            using (response)
            {
                return response?.Message is T result ? (errorOf(result), null, result) : (error, message, null);
            }
        }
        catch (KafkaException late) when (late.Code == ErrorCode.RequestTimedOut)
        {
            return (late.Code, late.Message, null);
        }
        finally
        {
            abandon.Cancel();
        }
    }

    private sealed record CachedAddress(BrokerAddress Address);
}
