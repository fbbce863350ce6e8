namespace KRaftSharp.Testing.Nodes;

/// <summary>One run of a node, from start to kill. All its activity passes through here, so that a test can pause or
/// kill it.</summary>
internal sealed class NodeLifetime
{
    private readonly Lock _gate = new();
    private readonly Queue<Action> _held = new();
    private readonly HashSet<IDisposable> _sockets = [];
    private TaskCompletionSource? _paused;
    private volatile bool _isDead;

    public bool IsDead => _isDead;

    /// <summary>A task that is incomplete while the node is paused.</summary>
    public Task Running
    {
        get
        {
            lock (_gate)
            {
                return _paused?.Task ?? Task.CompletedTask;
            }
        }
    }

    /// <summary>Runs an action. Defers it while the node is paused, and drops it after a kill.</summary>
    public void Run(Action action)
    {
        lock (_gate)
        {
            if (_paused is not null)
            {
                _held.Enqueue(action);
                return;
            }
        }

        if (!_isDead)
        {
            action();
        }
    }

    public void Pause()
    {
        lock (_gate)
        {
            _paused ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    public void Resume()
    {
        Action[] held;
        TaskCompletionSource? paused;
        lock (_gate)
        {
            held = [.. _held];
            _held.Clear();
            (paused, _paused) = (_paused, null);
        }

        paused?.SetResult();
        foreach (Action action in held)
        {
            Run(action);
        }
    }

    /// <summary>Notes an outgoing connection, which a kill closes.</summary>
    public void Own(IDisposable socket)
    {
        lock (_gate)
        {
            _sockets.Add(socket);
        }
    }

    public void Disown(IDisposable socket)
    {
        lock (_gate)
        {
            _sockets.Remove(socket);
        }
    }

    /// <summary>Suppresses all further effects of the node.</summary>
    public void Kill()
    {
        _isDead = true;
        Resume();
        IDisposable[] sockets;
        lock (_gate)
        {
            sockets = [.. _sockets];
        }

        // Close the node's outgoing connections, as the end of a process does. While its connection to the controller
        // is open, the controller waits for the node's session to expire.
        Array.ForEach(sockets, static socket => socket.Dispose());
    }
}
