using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The appends of one partition that are written and wait for their acknowledgement, ordered by offset. Owned
/// by the partition's strand.</summary>
/// <remarks>An append of the offsets 5 to 7 with acks=all is released when the high watermark reaches 8.
/// </remarks>
internal sealed class AckQueue
{
    private readonly List<PartitionAppend> _waiting = [];

    // The entries before this index are released and null. The others are ascending by their required offset.
    private int _head;

    public bool IsEmpty => _head == _waiting.Count;

    public void Add(PartitionAppend append)
    {
        int at = _waiting.Count;
        while (at > _head && _waiting[at - 1].RequiredOffset > append.RequiredOffset)
        {
            at--;
        }

        _waiting.Insert(at, append);
    }

    /// <summary>Completes all appends up to <paramref name="highWatermark"/>.</summary>
    public void Release(long highWatermark, ErrorCode result, WakeScope wakes)
    {
        while (_head < _waiting.Count && _waiting[_head].RequiredOffset <= highWatermark)
        {
            PartitionAppend append = _waiting[_head];
            _waiting[_head++] = null!;
            append.Operation.CompleteAppend(append, result, wakes);
        }

        Compact();
    }

    /// <summary>Hands all appends over without completing them.</summary>
    public void MoveTo(List<PartitionAppend> others)
    {
        others.AddRange(_waiting.Skip(_head));
        _waiting.Clear();
        _head = 0;
    }

    public void FailAll(ErrorCode error, WakeScope wakes) => Release(long.MaxValue, error, wakes);

    /// <summary>Times out an append, which need not be in the queue.</summary>
    public void Expire(PartitionAppend append)
    {
        using WakeScope wakes = WakeList.Open();
        append.Operation.CompleteAppend(append, ErrorCode.RequestTimedOut, wakes);
        RemoveCompleted();
    }

    /// <summary>Removes the appends that have timed out.</summary>
    public void RemoveCompleted()
    {
        _waiting.RemoveRange(0, _head);
        _head = 0;
        _waiting.RemoveAll(static append => append.IsCompleted);
    }

    private void Compact()
    {
        if (_head == _waiting.Count)
        {
            _waiting.Clear();
            _head = 0;
        }
        else if (_head > 256 && _head > _waiting.Count / 2)
        {
            _waiting.RemoveRange(0, _head);
            _head = 0;
        }
    }
}
