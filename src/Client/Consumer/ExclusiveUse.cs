namespace KRaftSharp.Client.Consumer;

/// <summary>Makes a second poll or stream on one consumer throw while the first is still running. The two would
/// otherwise take each other's wake-ups and move each other's positions.</summary>
internal sealed class ExclusiveUse(string operation)
{
    private bool _isInUse;

    /// <exception cref="InvalidOperationException">The previous scope is not disposed yet.</exception>
    public Scope Enter() => Interlocked.Exchange(ref _isInUse, true)
        ? throw new InvalidOperationException(
            $"another {operation} is in progress on this consumer, which serves one caller at a time; to read in "
            + "parallel, create one consumer for each reader, all with the same GroupId")
        : new Scope(this);

    public readonly struct Scope(ExclusiveUse use) : IDisposable
    {
        public void Dispose() => Volatile.Write(ref use._isInUse, false);
    }
}
