using KRaftSharp.Log.Producers;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Whole, checked batches of a tiered log, in a pooled buffer that <see cref="Dispose"/> returns.</summary>
/// <param name="release">Returns the buffer.</param>
public sealed class RemoteRecords(ReadOnlyMemory<byte> records, long startOffset, long nextOffset, Action? release)
    : IDisposable
{
    private Action? _release = release;

    /// <summary>Empty if compaction has left no batch in the range.</summary>
    public ReadOnlyMemory<byte> Records => records;

    /// <summary>The start of the range whose batches are all here. The first batch can begin before it.</summary>
    public long StartOffset => startOffset;

    /// <summary>The exclusive end of that range.</summary>
    public long NextOffset => nextOffset;

    /// <summary>The aborted transactions with batches here. Only a read_committed read looks for them.</summary>
    public IReadOnlyList<AbortedTransaction> Aborted { get; internal set; } = [];

    public void Dispose() => Interlocked.Exchange(ref _release, null)?.Invoke();
}
