namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The complete requests of one socket receive. Handlers can defer work to its end and combine it, for example
/// into one write per partition.</summary>
/// <remarks>Used by the connection's strand only: handlers may call it before their first await.</remarks>
public sealed class ReceiveBatch
{
    private readonly List<(Action<object?> Callback, object? State)> _atEnd = [];

    /// <summary>True while more requests of this receive are about to be started.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The work that schema validation has done on the connection's thread during this receive.</summary>
    internal long ValidationSteps { get; set; }

    /// <summary>Calls back after the last request of the receive has started, or immediately if it already
    /// has.</summary>
    public void AtEnd(Action<object?> callback, object? state)
    {
        if (IsOpen)
        {
            _atEnd.Add((callback, state));
        }
        else
        {
            callback(state);
        }
    }

    internal void Open() => (IsOpen, ValidationSteps) = (true, 0);

    internal void Complete()
    {
        IsOpen = false;
        for (int i = 0; i < _atEnd.Count; i++)
        {
            _atEnd[i].Callback(_atEnd[i].State);
        }

        _atEnd.Clear();
    }
}
