using System.Net.Sockets;
using System.Security.Authentication;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Network.Listeners;

/// <summary>One accepted connection. Its receive loop cuts the bytes into frames for the <see cref="RequestPipeline"/>,
/// and a <see cref="ResponseSender"/> sends the responses.</summary>
/// <remarks>A client can send faster than the node works, or read slower than it responds. Neither may fill the memory.
/// So the loop stops reading while queued.max.requests or 32 MiB of requests are pending, and TCP then slows the client
/// down. While 1 MiB of responses is unsent, the connection is congested, and starts no request. On a secured listener,
/// the frames of a login go to the <see cref="ConnectionLogin"/> instead. See "Requests" in
/// docs/internals/broker.md.</remarks>
internal sealed class SocketConnection : IResponseSink, IDisposable
{
    private const long CongestedBytes = 1024 * 1024;
    private const long MaxBacklogBytes = 32 * 1024 * 1024;

    // The limit for reading ahead if the last request was no Produce. Most other requests start one after the other, so
    // reading them far ahead gains nothing and lengthens garbage collections.
    private const long MaxSerialBacklogBytes = 64 * 1024;

    private static readonly TimeSpan RejectDelay = TimeSpan.FromMilliseconds(100);

    private readonly IConnectionStream _stream;
    private readonly ConnectionLogin? _login;
    private readonly ListenerLimits _limits;
    private readonly ConnectionMemory _memory;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly FrameReader _frames;
    private readonly ReceiveTurns _turns;
    private readonly RequestPipeline _pipeline;
    private readonly ResponseSender _sender;
    private readonly RequestProcessor _processor;
    private readonly int _maxFrameBytes;
    private readonly long _openedMs;
    private long _lastActiveMs;
    private long _requests;
    private TaskCompletionSource? _readResumed;
    private bool _hasReservation;
    private volatile bool _wasLastProduce;
    private volatile bool _hasInputEnded;
    private volatile bool _isDraining;
    private bool _wasCongested;
    private volatile bool _isClosed;

    public SocketConnection(
        IConnectionStream stream, RequestProcessor processor, ConnectionContext context, ListenerServices services,
        ListenerLogins? logins = null)
    {
        _login = logins is null ? null : new ConnectionLogin(logins, stream, context, processor);
        _stream = _login?.Stream ?? stream;
        _limits = services.Limits;
        _processor = processor;
        _maxFrameBytes = Math.Min(_limits.RequestMaxBytes, services.Memory.MaxFrameBytes);
        _time = services.Time;
        _logger = services.Logger;
        _pipeline = new RequestPipeline(processor, context, this) { Scheduler = services.Scheduler };
        context.Memory = _memory = services.Memory.Open(CloseForMemory);
        _frames = new FrameReader(_maxFrameBytes, _memory);
        _turns = new ReceiveTurns(_time);
        _sender = new ResponseSender(_stream, _memory, _pipeline.Post, OnSent, OnSendFailed);
        _openedMs = _lastActiveMs = _time.MonotonicMs();
    }

    public ConnectionContext Context => _pipeline.Connection;

    /// <summary>The API of the oldest request that has started and has no response yet, or null.</summary>
    public ApiKey? RunningApi => _pipeline.Oldest?.Entry.Key;

    /// <summary>The monotonic time of the last receive or send.</summary>
    public long LastActiveMs => Volatile.Read(ref _lastActiveMs);

    /// <summary>A snapshot of the connection. Thread-safe.</summary>
    public ConnectionView View
    {
        get
        {
            long now = _time.MonotonicMs();
            ConnectionContext context = Context;
            return new ConnectionView(
                context.Id, context.ListenerName, context.ClientHost, context.ClientPort, context.Principal,
                context.ClientId, context.ClientSoftwareName, context.ClientSoftwareVersion, now - _openedMs,
                Math.Max(0, now - LastActiveMs), Volatile.Read(ref _requests), _pipeline.Backlog,
                _memory.ReceivedBytes);
        }
    }

    /// <summary>True when nothing was received or sent since the given time. A pending request keeps a connection
    /// alive, unless the client does not read its responses, or this node has paused reading and so would not notice a
    /// closed socket.</summary>
    public bool IsIdleSince(long beforeMs) => LastActiveMs < beforeMs
        && (_pipeline.Backlog == 0 || _sender.UnsentBytes > 0 || HasFullBacklog || _isDraining);

    /// <inheritdoc/>
    public bool IsCongested
    {
        get
        {
            long limit = _memory.Total.IsExhausted ? 0 : CongestedBytes;
            if (_sender.UnsentBytes > limit)
            {
                // Set the flag before UnsentBytes is read again. A send that ends after that read then sees the flag,
                // and resumes the pipeline.
                Interlocked.Exchange(ref _wasCongested, true);
                return _isClosed || _sender.UnsentBytes > limit;
            }

            return _isClosed;
        }
    }

    private bool HasFullBacklog => _pipeline.Backlog >= _limits.QueuedMaxRequests
        || _pipeline.BacklogBytes >= MaxBacklogBytes
        || (_pipeline.Backlog > 1
            && (_memory.Total.IsExhausted || (!_wasLastProduce && _pipeline.BacklogBytes >= MaxSerialBacklogBytes)));

    private bool IsReadingPaused => HasFullBacklog || _pipeline.IsThrottled || _hasInputEnded
        || (_isDraining && (_pipeline.Backlog > 0 || _sender.UnsentBytes > 0));

    /// <summary>Receives until the peer disconnects, violates the protocol, or the connection is closed.</summary>
    public async Task RunAsync()
    {
        try
        {
            if (_login is null || await _login.StartAsync())
            {
                await ReceiveAsync();
            }
        }
        catch (Exception error) when (
            error is SocketException or ObjectDisposedException or IOException or AuthenticationException)
        {
            BrokerLogMessages.ConnectionFailed(_logger, Context.Id, Context.ClientHost, error.Message);
        }
        catch (OutOfMemoryException error)
        {
            CloseForMemory($"receiving a request failed: {error.Message}");
        }
        finally
        {
            CloseConnection();
            _login?.Dispose();
            _frames.Dispose();
            _pipeline.Close();
            _pipeline.Post(_sender.Flush);
        }
    }

    /// <inheritdoc/>
    public void CloseConnection()
    {
        _isClosed = true;
        _memory.Close();
        _login?.OnClosed();
        _stream.Abort();
        ReleaseReader();
    }

    public void Dispose() => CloseConnection();

    /// <inheritdoc/>
    public void Send(OutgoingResponse response) => _sender.Add(response);

    /// <inheritdoc/>
    public void Flush()
    {
        ReleaseReader();
        _sender.Flush();
    }

    private async Task ReceiveAsync()
    {
        while (!_isClosed && !RejectOversizedFrame())
        {
            if (!_frames.HasCompleteFrame())
            {
                if (_login is { IsPending: true })
                {
                    _login.CheckInput(_frames.PendingFrameBytes, _memory.ReceivedBytes);
                }
                else if (!_hasReservation && _memory.Total.NeedsReservation(_frames.PendingFrameBytes))
                {
                    _hasReservation = true;
                    await _memory.Total.ReserveAsync(_memory, _frames.PendingFrameBytes);
                    continue;
                }

                ValueTask<int> receive = _stream.ReceiveAsync(_frames.GetReceiveBuffer());
                bool wasImmediate = receive.IsCompleted;
                int received = await receive;
                if (received == 0)
                {
                    await EndInputAsync();
                    return;
                }

                _memory.ReceivedBytes += received;
                Volatile.Write(ref _lastActiveMs, _time.MonotonicMs());
                _frames.Advance(received);
                if (_turns.ShouldYield(_frames, wasImmediate, _frames.PendingApiKey == (short)ApiKey.Produce))
                {
                    await Task.Yield();
                }
            }

            while (TakeFrames() is { } login)
            {
                if (!await LogInAsync(login.Frame, login.Owner))
                {
                    return;
                }
            }

            _turns.EndTurn();
            if (_frames.InvalidLength is { } length)
            {
                BrokerLogMessages.FrameLengthRejected(
                    _logger, Context.ClientHost, Context.ListenerName, length, _maxFrameBytes);
                return;
            }

            if (IsReadingPaused)
            {
                await WaitForResumeAsync();
            }
            else if (_frames.HasCompleteFrame())
            {
                await Task.Yield();
            }
        }

        if (!_isClosed)
        {
            // The frame was rejected for its size. Wait before the close, because the client sends the same frame again
            // as soon as it sees the close.
            await Task.Delay(RejectDelay, _time);
        }
    }

    private async Task EndInputAsync()
    {
        _hasInputEnded = true;
        _pipeline.EndInput();
        while (!_isClosed)
        {
            await WaitForResumeAsync();
        }
    }

    /// <summary>Passes complete frames to the pipeline, up to queued.max.requests.</summary>
    /// <returns>The first frame that belongs to a login instead, if there is one.</returns>
    private (ReadOnlyMemory<byte> Frame, IDisposable Owner)? TakeFrames()
    {
        bool moreFollow = true;
        while (moreFollow && _frames.TryTake(out ReadOnlyMemory<byte> frame, out IDisposable? owner))
        {
            if (_hasReservation)
            {
                _hasReservation = false;
                _memory.Total.Release(_memory);
            }

            _requests++;
            _wasLastProduce = RequestProcessor.KeyOf(frame) == (short)ApiKey.Produce;
            if (_login is not null && _login.Intercepts(frame))
            {
                _pipeline.Resume();
                return (frame, owner!);
            }

            moreFollow = _frames.HasCompleteFrame() && _pipeline.Backlog + 1 < _limits.QueuedMaxRequests;
            _pipeline.Receive(frame, owner, moreFollow);
        }

        return null;
    }

    // Handles a frame of a login. In a re-authentication (KIP-368), the responses to earlier requests must leave first.
    private async Task<bool> LogInAsync(ReadOnlyMemory<byte> frame, IDisposable owner)
    {
        using (owner)
        {
            for (_isDraining = true; !_isClosed && IsReadingPaused;)
            {
                await WaitForResumeAsync();
            }

            _isDraining = false;
            return !_isClosed && await _login!.HandleAsync(frame);
        }
    }

    /// <summary>Returns true, and logs it, if the decoder would reject the unread frame for its size.</summary>
    private bool RejectOversizedFrame()
    {
        (short key, int bytes) = (_frames.PendingApiKey, _frames.PendingFrameBytes);
        if (RequestProcessor.CopiedBytes(key, bytes) <= Context.MaxRequestBytes)
        {
            return false;
        }

        _processor.LogOutOfMemory(
            Context,
            $"a {(ApiKey)key} request of {bytes} bytes needs more than {Context.MaxRequestBytes} bytes of memory");
        return true;
    }

    private void CloseForMemory(string reason)
    {
        CloseConnection();
        _processor.LogOutOfMemory(Context, reason);
    }

    private Task WaitForResumeAsync()
    {
        TaskCompletionSource room = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _readResumed, room);
        if (_isClosed)
        {
            room.TrySetResult();
        }
        else
        {
            ReleaseReader();
        }

        return room.Task;
    }

    private void ReleaseReader()
    {
        if (Volatile.Read(ref _readResumed) is not null && (_isClosed || !IsReadingPaused))
        {
            Interlocked.Exchange(ref _readResumed, null)?.TrySetResult();
        }
    }

    private void OnSendFailed(Exception error)
    {
        CloseConnection();
        if (error is not (SocketException or ObjectDisposedException or IOException))
        {
            BrokerLogMessages.SendFailed(_logger, Context.ListenerName, Context.ClientHost, error);
        }
    }

    private void OnSent()
    {
        Volatile.Write(ref _lastActiveMs, _time.MonotonicMs());
        ReleaseReader();
        if (Interlocked.Exchange(ref _wasCongested, false))
        {
            _pipeline.Resume();
        }
    }
}
