using KRaftSharp.Broker.Network.Streams;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Sends the responses of one connection. All that are waiting leave in one send.</summary>
/// <param name="post">Runs a callback on the connection's strand, which owns this object.</param>
internal sealed class ResponseSender(
    IConnectionStream stream, ConnectionMemory memory, Action<Action> post, Action sent, Action<Exception> failed)
{
    private readonly List<ReadOnlyMemory<byte>> _segments = [];
    private List<OutgoingResponse> _waiting = [];
    private List<OutgoingResponse> _sending = [];
    private long _unsentBytes;
    private bool _isSending;

    /// <summary>The size of the responses that are waiting or being sent. Thread-safe.</summary>
    public long UnsentBytes => Volatile.Read(ref _unsentBytes);

    public void Add(OutgoingResponse response)
    {
        Interlocked.Add(ref _unsentBytes, response.Frame.Length);
        memory.Add(response.HeapBytes);
        _waiting.Add(response);
    }

    /// <summary>Sends the added responses, or drops them if the connection is closed.</summary>
    public void Flush()
    {
        while (!_isSending && _waiting.Count > 0)
        {
            if (memory.IsClosed)
            {
                DropUnsent();
                return;
            }

            (_sending, _waiting) = (_waiting, _sending);
            foreach (OutgoingResponse response in _sending)
            {
                for (int i = 0; i < response.Frame.SegmentCount; i++)
                {
                    _segments.Add(response.Frame[i]);
                }
            }

            ValueTask send = stream.SendAsync(_segments);
            if (!send.IsCompletedSuccessfully)
            {
                _isSending = true;
                Task task = send.AsTask();
                task.GetAwaiter().UnsafeOnCompleted(() => post(() => OnSent(task.Exception?.InnerException)));
                return;
            }

            OnSent();
        }
    }

    private void OnSent(Exception? error)
    {
        _isSending = false;
        if (error is not null)
        {
            failed(error);
        }

        OnSent();
        Flush();
    }

    private void OnSent()
    {
        foreach (OutgoingResponse response in _sending)
        {
            Interlocked.Add(ref _unsentBytes, -response.Frame.Length);
            memory.Add(-response.HeapBytes);
            response.Dispose();
        }

        _sending.Clear();
        _segments.Clear();
        sent();
    }

    /// <summary>Discards queued responses. Those in a send are disposed later, as the kernel may still read
    /// them.</summary>
    private void DropUnsent()
    {
        foreach (OutgoingResponse response in _waiting)
        {
            response.Dispose();
        }

        _waiting.Clear();
    }
}
