namespace KRaftSharp.Log.Storage;

/// <summary>Announces the calls that block their thread if a disk hangs, so that a watcher can rest without them.
/// Thread-safe.</summary>
public sealed class DiskCalls
{
    private volatile Action? _listener;

    /// <summary>Runs before each call, on its thread. Null while no watcher waits for one.</summary>
    public Action? Listener
    {
        get => _listener;
        set => _listener = value;
    }

    public void Announce() => _listener?.Invoke();
}
