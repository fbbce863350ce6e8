using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using KRaftSharp.Broker.Events;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>The events of the live stream that one subscriber has not read yet. A slow subscriber loses the oldest.
/// Thread-safe.</summary>
/// <remarks>All backlogs refer to the same event objects, and each keeps only the newest ones. So all together need no
/// more memory than one.</remarks>
internal sealed class EventBacklog(long maxBytes)
{
    private const int MaxEvents = 512;

    private readonly Lock _lock = new();
    private readonly NewestItems<ServerEvent> _events = new(MaxEvents, maxBytes);
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(1);

    public void Add(ServerEvent message)
    {
        lock (_lock)
        {
            _events.Add(message, message.Bytes);
        }

        _signal.Writer.TryWrite(true);
    }

    public void Complete() => _signal.Writer.TryComplete();

    /// <summary>Waits for new events. Returns false when no more will come.</summary>
    public async Task<bool> WaitAsync(CancellationToken cancellation) =>
        await _signal.Reader.WaitToReadAsync(cancellation) && _signal.Reader.TryRead(out _);

    public bool TryTake([NotNullWhen(true)] out ServerEvent? message)
    {
        lock (_lock)
        {
            return _events.TryTake(out message);
        }
    }
}
