namespace KRaftSharp.Client.Producer;

/// <summary>The sends that wait for a serializer, so that a flush, a commit and a close cover them. Thread-safe.
/// </summary>
internal sealed class UnserializedSends(ClientRuntime runtime)
{
    private readonly Lock _gate = new();
    private readonly HashSet<Entry> _entries = [];

    public bool IsEmpty => Snapshot().Length == 0;

    public Entry Add()
    {
        Entry entry = new(new(runtime.Completion), new(runtime.Completion));
        lock (_gate)
        {
            _entries.Add(entry);
        }

        return entry;
    }

    /// <summary>Removes a send that the producer has received, or that has failed.</summary>
    public void Remove(Entry entry)
    {
        lock (_gate)
        {
            _entries.Remove(entry);
        }

        entry.Removed.SetResult();
    }

    /// <summary>Completes when the sends that wait now are removed.</summary>
    public Task FlushAsync() => Task.WhenAll(Array.ConvertAll(Snapshot(), static entry => entry.Removed.Task));

    /// <summary>Fails the sends that wait now.</summary>
    public void Abandon(KafkaException error) =>
        Array.ForEach(Snapshot(), entry => entry.Abandoned.TrySetResult(error));

    private Entry[] Snapshot()
    {
        lock (_gate)
        {
            return [.. _entries];
        }
    }

    public sealed record Entry(TaskCompletionSource Removed, TaskCompletionSource<KafkaException> Abandoned);
}
