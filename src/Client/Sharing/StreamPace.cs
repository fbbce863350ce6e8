using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Sharing;

/// <summary>Measures how fast a loop over single records works, to acquire only what it will soon finish.</summary>
/// <remarks>A loop that needs 10 s for a record would keep a fetch of 500 from the other members for over an hour, and
/// a close would use up an attempt of each. So a loop begins with one record, and doubles that number while it
/// finishes them within <see cref="HorizonMs"/>.</remarks>
internal sealed class StreamPace(ShareConsumerOptions options)
{
    private const int HorizonMs = 250;

    // A loop that finishes this many records within the horizon is fast enough for whole batches.
    private const int FastRecords = 500;

    // After a record with this delivery count, the loop acquires only one record next. The records next to it probably
    // have few attempts left too.
    private const int RiskyDeliveries = 3;

    private int _limit = 1;
    private int _finished;
    private long _workMs;
    private long? _deliveredAtMs;
    private bool _isRisky;

    public void OnDelivered(ConsumerRecord record, long nowMs)
    {
        _deliveredAtMs = nowMs;
        _isRisky |= record.DeliveryCount >= RiskyDeliveries;
    }

    public void OnNextRequested(long nowMs)
    {
        if (_deliveredAtMs is { } sinceMs)
        {
            _finished++;
            _workMs += nowMs - sinceMs;
            _deliveredAtMs = null;
        }
    }

    /// <summary>Returns the demand of a loop that has emptied its buffer, and begins a new measurement.</summary>
    public ShareDemand NextDemand()
    {
        if (_finished > 0)
        {
            long ceiling = _finished >= Math.Min(_limit, options.MaxPollRecords) ? 2L * _limit : _limit;
            long fitting = _workMs == 0 ? ceiling : (long)_finished * HorizonMs / _workMs;
            ceiling = Math.Min(ceiling, Math.Max(FastRecords, options.MaxPollRecords));
            _limit = _isRisky ? 1 : (int)Math.Clamp(fitting, 1, ceiling);
            (_finished, _workMs, _isRisky) = (0, 0, false);
        }

        if (options.AcquireMode == ShareAcquireMode.RecordLimit)
        {
            return new(Math.Min(_limit, options.MaxPollRecords), IsStrict: true);
        }

        return _limit >= Math.Max(FastRecords, options.MaxPollRecords)
            ? ShareDemand.WholeBatches
            : new(_limit, IsStrict: false);
    }
}
